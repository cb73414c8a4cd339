// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package oldversion registers API versions that kube-apiserver still decodes but no longer serves.
package oldversion
