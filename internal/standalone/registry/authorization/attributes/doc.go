// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package attributes converts access review specs to authorizer attributes, and authorizer decisions to review statuses.
package attributes
