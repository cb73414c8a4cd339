// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package selfsubjectrulesreview implements SelfSubjectRulesReview, which lists the authenticated user's permissions in a
// namespace.
package selfsubjectrulesreview
