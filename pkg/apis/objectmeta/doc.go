// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package objectmeta validates object metadata as kube-apiserver does for built-in kinds: the rules of
// k8s.io/apimachinery, plus the rule for finalizer names.
package objectmeta
