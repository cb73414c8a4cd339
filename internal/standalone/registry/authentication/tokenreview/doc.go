// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package tokenreview implements TokenReview, which authenticates a bearer token.
package tokenreview
