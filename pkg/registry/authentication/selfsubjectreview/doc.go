// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package selfsubjectreview implements SelfSubjectReview, which returns the authenticated user.
//
// This package is frozen: its exported names keep working, but it gets no new ones.
package selfsubjectreview
