// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package selfsubjectreview implements SelfSubjectReview, which returns the authenticated user.
package selfsubjectreview
