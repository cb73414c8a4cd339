// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubegroups

import "testing"

func TestWithSuffix(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ group, suffix, want string }{
		{"apps", "example.com", "apps.example.com"},
		{"certificates.k8s.io", "example.com", "certificates.example.com"},
		{"certificates.k8s.io", "", "certificates.k8s.io"},
		{"pki.pinnace.dev", "example.com", "pki.example.com"},
		{"apps.fleet.example", "example.com", "apps.fleet.example"},
	} {
		if got := WithSuffix(test.group, test.suffix); got != test.want {
			t.Errorf("WithSuffix(%q, %q) = %q, want %q", test.group, test.suffix, got, test.want)
		}
	}
}
