// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

// Situation is the argument of State.Next.
//
// Deprecated: Use Inputs.
type Situation = Inputs
