// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package subjectaccessreview implements SubjectAccessReview, which checks whether a user can perform an action.
package subjectaccessreview
