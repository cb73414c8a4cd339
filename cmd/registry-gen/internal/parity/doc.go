// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package parity contains tests that compare the generated registries with kube-apiserver's: discovery, verbs, reset
// fields, selectable fields and watch cache indexes.
package parity
