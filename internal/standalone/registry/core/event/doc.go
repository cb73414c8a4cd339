// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package event implements the REST strategy and table columns for core/v1 Events.
package event
