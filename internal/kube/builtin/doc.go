// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package builtin has the rules that kube-apiserver applies to all built-in kinds beyond those of k8s.io/apimachinery: finalizer names,
// the size of label selectors, and the API versions that it still decodes but no longer serves.
package builtin
