// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package localsubjectaccessreview implements LocalSubjectAccessReview, which checks whether a user can perform an action in a
// namespace.
package localsubjectaccessreview
