// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcdkeys

import "testing"

func TestResource(t *testing.T) {
	for key, want := range map[string]string{
		Prefix("/registry", "pki.pinnace.dev/"+Revocations) + "01.a": Revocations,
		Prefix("a/b", "/pki.example.com/"+Records) + "01":            Records,
		"/registry/pki.pinnace.dev/certificateauthorities/web":       Authorities,
		"/registry/pki.pinnace.dev/others/name":                      "",
		"/registry/secrets/certificaterevocations/name":              "",
	} {
		if got := Resource(key); got != want {
			t.Errorf("Resource(%q) = %q, want %q", key, got, want)
		}
	}
}
