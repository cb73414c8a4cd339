// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package clusterrolebinding implements the REST strategy and table columns for ClusterRoleBindings. Privilege escalation
// checks are in internal/authz/rbac.
package clusterrolebinding
