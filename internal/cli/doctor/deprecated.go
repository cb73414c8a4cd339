// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

// Answer is the former name of [Response].
//
// Deprecated: Use Response.
type Answer = Response
