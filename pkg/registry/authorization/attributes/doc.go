// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package attributes converts access review specs to authorizer attributes, and authorizer decisions to review statuses.
//
// This package is frozen: its exported names keep working, but it gets no new ones.
package attributes
