// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestMonitoringPage(t *testing.T) {
	t.Parallel()
	require.Long(t)
	page{path: "docs/operations/monitoring.md", tools: []string{"openssl", "curl"}}.run(t)
}
