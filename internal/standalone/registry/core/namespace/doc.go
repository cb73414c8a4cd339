// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package namespace implements the REST strategies for Namespaces, including the status and finalize subresources and two-phase
// deletion. It matches pkg/registry/core/namespace in k8s.io/kubernetes.
package namespace
