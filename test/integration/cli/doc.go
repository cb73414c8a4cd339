// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package cli tests the commands "certificate", "ca" and "kubeconfig create" against a standalone server.
package cli
