// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package selfsubjectaccessreview implements SelfSubjectAccessReview, which checks whether the authenticated user can perform
// an action.
package selfsubjectaccessreview
