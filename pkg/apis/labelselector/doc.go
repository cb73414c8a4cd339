// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package labelselector checks limits on a label selector before labels.Parse parses it.
package labelselector
