// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package namespace deletes the contents of terminating namespaces and then removes their "kubernetes" finalizer, with
// the same conditions and delays as kube-controller-manager (k8s.io/kubernetes/pkg/controller/namespace). It discovers
// the namespaced resources on every attempt.
//
// The controller needs no leader election. It checks the namespace's UID before each delete, and sets preconditions on the
// delete. Its namespace updates are conditional on the resourceVersion.
package namespace
