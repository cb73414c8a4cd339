// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package rbac provides the RBAC authorizer, privilege escalation checks and bootstrap roles for standalone mode. It is an
// adapter for plugin/pkg/auth/authorizer/rbac and pkg/registry/rbac in k8s.io/kubernetes, so its decisions match
// kube-apiserver's.
package rbac
