// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy

// Handlers has no method that registry-gen can see.
type Handlers struct{}
