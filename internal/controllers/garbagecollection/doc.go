// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package garbagecollection deletes objects whose owners no longer exist, and implements foreground and orphan deletion,
// following kube-controller-manager (k8s.io/kubernetes/pkg/controller/garbagecollector).
//
// Metadata watches maintain a graph of owner references. The invariants are:
//
//   - The graph only selects candidates. The collector rereads from the API server before it deletes an object or a finalizer.
//   - Every write is conditional on a UID or resourceVersion, so no leader election is needed.
//   - A change to the graph enqueues every object that it may affect.
//   - Workers start only after every built-in kind has been listed. Custom kinds come and go, and nothing waits for their watches.
//   - Before an owner's finalizer is removed, the watch of each kind must have seen every change up to the owner's
//     resourceVersion, so that no dependent is missed. A kind for which that cannot be shown is listed.
//   - Cycles of blocking owner references are broken.
//   - An owner is assumed to exist if its kind is not served, or is namespaced while the dependent is cluster-scoped. The one
//     exception is a custom object that the collector has seen, and that is no longer stored.
package garbagecollection
