// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package role implements the REST strategy for Roles. Privilege escalation checks are in internal/authz/rbac.
package role
