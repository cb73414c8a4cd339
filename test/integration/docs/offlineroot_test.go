// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestOfflineRootPage(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	page{path: "docs/operations/intermediates.md", tools: []string{"openssl", "softhsm2-util", "pkcs11-tool", "flock"}, usesCLI: true}.run(t)
}
