// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package fuzz compares two servers by creating random DaemonSets on both in dry-run mode. It minimizes each input
// that gets different responses.
package fuzz
