// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acmecred

import (
	"bytes"
	"crypto/ecdh"
	"crypto/rand"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestAllows(t *testing.T) {
	for pattern, names := range map[string]struct{ allowed, refused string }{
		"a.test":     {"a.test", "b.a.test *.a.test A.test a.test. aa.test"},
		"*.a.test":   {"b.a.test *.a.test", "a.test c.b.a.test *.b.a.test .a.test ba.test b*.a.test"},
		".a.test":    {"b.a.test c.b.a.test *.a.test *.b.a.test", "a.test ba.test .a.test *.*.a.test b.*.a.test"},
		"10.0.0.1":   {"10.0.0.1", "10.0.0.2 ::ffff:10.0.0.1 010.0.0.1"},
		"10.0.0.0/8": {"10.1.2.3", "11.0.0.0 10.0.0.0/8 10.test"},
		"fd00::/8":   {"fd00::1", "fd00::1%eth0 FD00::1 fe00::1"},
	} {
		require.NoError(t, ValidatePattern(pattern))
		for want, list := range map[bool]string{true: names.allowed, false: names.refused} {
			for name := range strings.FieldsSeq(list) {
				if got := Allows([]string{pattern}, name); got != want {
					t.Errorf("%s allows %s: got %t, want %t", pattern, name, got, want)
				}
			}
		}
	}
}

func TestInvalidPatterns(t *testing.T) {
	for _, pattern := range []string{"", ".", "*", "*.", ".*.a", "a.*.test", "A.test", "10.0.0.1/8", "*.0.0.1", "a b"} {
		if ValidatePattern(pattern) == nil {
			t.Errorf("%q is accepted", pattern)
		}
	}
}

func TestBothSidesDeriveTheSecret(t *testing.T) {
	server, err := ServerKey([]byte("sharing key"))
	require.NoError(t, err)
	creator, err := ecdh.X25519().GenerateKey(rand.Reader)
	require.NoError(t, err)
	a, _ := Secret(server, creator.PublicKey().Bytes(), "1")
	b, _ := Secret(creator, server.PublicKey().Bytes(), "1")
	other, _ := Secret(creator, server.PublicKey().Bytes(), "2")
	if len(a) != KeySize || !bytes.Equal(a, b) || bytes.Equal(a, other) {
		t.Errorf("got %x and %x for one credential, and %x for another", a, b, other)
	}
}
