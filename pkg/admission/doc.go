// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package admission registers the admission plugins. Each plugin is a subpackage.
package admission
