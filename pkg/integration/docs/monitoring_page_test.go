// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"testing"
)

// TestMonitoringPage does what docs/monitoring.md says, and gets what it shows.
func TestMonitoringPage(t *testing.T) {
	t.Parallel()
	page{path: "docs/monitoring.md", tools: []string{"openssl", "curl"}}.run(t)
}
