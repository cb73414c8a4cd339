// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package secret implements the REST strategy and table columns for Secrets.
//
// This package is frozen: its exported names keep working, but it gets no new ones.
package secret
