// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package aggregated tests a server behind a real kube-apiserver. It needs the binaries of "make kube-binaries", and its tests
// are skipped without them.
package aggregated
