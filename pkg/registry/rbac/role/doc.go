// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package role implements the REST strategy for Roles. Privilege escalation checks are in pkg/authz/rbac.
package role
