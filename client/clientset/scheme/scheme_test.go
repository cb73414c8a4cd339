// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scheme

import (
	"strings"
	"testing"
)

func TestUnusableSuffixes(t *testing.T) {
	for suffix, want := range map[string]string{
		"":             "must be a domain",
		".example.com": "must be a domain",
		"k8s.io":       "use client-go",
		"example.com":  "each suffix needs its own scheme",
	} {
		if err := AddToSchemeWithSuffix(newScheme(), suffix); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("suffix %q: got error %v, want %q", suffix, err, want)
		}
	}
}
