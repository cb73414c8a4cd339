// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package clusterrole implements the REST strategy for ClusterRoles. Privilege escalation checks are in internal/authz/rbac.
package clusterrole
