// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package filters contains the HTTP filters that Pinnace adds to the handler chain of k8s.io/apiserver.
package filters
