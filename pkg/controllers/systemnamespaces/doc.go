// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package systemnamespaces creates the default, kube-system, kube-public and kube-node-lease namespaces, as
// k8s.io/kubernetes/pkg/controlplane/controller/systemnamespaces does.
package systemnamespaces
