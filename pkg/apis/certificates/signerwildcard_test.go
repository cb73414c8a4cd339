// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCovering(t *testing.T) {
	for name, wildcard := range map[string]string{
		"example.com/web":   "example.com/*",
		"a.example.com/web": "a.example.com/*",
		"example.com/a/b":   "example.com/*",
		"example.com/*":     "example.com/*",
	} {
		if diff := cmp.Diff([]string{name, wildcard}, CoveringSignerNames(name)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
