// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package aggregated tests aggregated mode against a real kube-apiserver. The tests are skipped unless you have run "make
// kube-binaries".
package aggregated
