// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import "testing"

func TestCRLBaseURL(t *testing.T) {
	validate := func(url string, extensions ...string) int {
		config := Standalone()
		serving := &config.Signers[len(config.Signers)-1]
		serving.CRLBaseURL, serving.Extensions = url, extensions
		return len(Validate(WithDefaults(config)))
	}
	for url, want := range map[string]int{
		"": 0, "http://pki.example.com": 0, "https://[::1]:8080/crls/": 0,
		"pki.example.com": 1, "ldap://pki.example.com": 1, "http://": 1, "http://a:b@example.com": 1,
		"http://example.com/?a": 1, "http://example.com/#a": 1, "http://example.com/a b": 1, "http://bücher.example": 1,
	} {
		if got := validate(url); got != want {
			t.Errorf("%q has %d errors, want %d", url, got, want)
		}
	}
	if got := validate("http://pki.example.com", oidCRLDistributionPoints); got != 1 {
		t.Errorf("with requested distribution points: %d errors, want 1", got)
	}
}
