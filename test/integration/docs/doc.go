// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package docs tests the documentation by running its commands and comparing their output.
package docs
