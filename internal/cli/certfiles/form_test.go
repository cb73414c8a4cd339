// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"crypto/ecdsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func read(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(content)
}

func TestFilesKeepTheirEncoding(t *testing.T) {
	t.Parallel()
	before, after := newPair(t), newPair(t)
	for name, encode := range map[string]func([]byte) string{
		"binary": func(der []byte) string { return string(der) },
		"base64": func(der []byte) string { return base64.StdEncoding.EncodeToString(der) + "\n" },
	} {
		s := Set(filepath.Join(t.TempDir(), "web"))
		write(t, s.Certificate(), []byte(encode(before.Certificate.Raw)), 0o644)
		write(t, s.Roots(), []byte(encode(before.Certificate.Raw)), 0o644)
		if _, err := s.WriteRoots(slices.Concat(chainOf(t, before), chainOf(t, after))); err == nil || !strings.Contains(err.Error(), "cannot hold 2 roots") {
			t.Errorf("%s: got %v, want an error that the file cannot hold 2 roots", name, err)
		}
		_, err := s.WriteRoots(chainOf(t, after))
		require.NoError(t, errors.Join(err, s.WriteCertificate(t.Context(), chainOf(t, after), t.Errorf)))
		if want := encode(after.Certificate.Raw); read(t, s.Certificate()) != want || read(t, s.Roots()) != want {
			t.Errorf("%s: the rewritten files did not keep their encoding", name)
		}
	}
}

func TestNewKeyKeepsItsEncoding(t *testing.T) {
	t.Parallel()
	pair, s := newPair(t), Set(filepath.Join(t.TempDir(), "web"))
	write(t, s.NextKey(), pair.KeyPEM, 0o600)
	key, err := ReadKey(s.NextKey())
	require.NoError(t, err)
	der, err := x509.MarshalECPrivateKey(key.(*ecdsa.PrivateKey))
	pkcs8, pkcs8Err := certs.EncodeKey(key, certs.PKCS8)
	require.NoError(t, errors.Join(err, pkcs8Err))
	for name, want := range map[string][]byte{"SEC 1": pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}), "DER": der, "PKCS #8": pkcs8} {
		write(t, s.Key(), want, 0o600)
		write(t, s.NextKey(), pkcs8, 0o600)
		if err := s.WriteCertificate(t.Context(), chainOf(t, pair), t.Errorf); err != nil || read(t, s.Key()) != string(want) {
			t.Errorf("%s: the new key file did not keep the old encoding: %v", name, err)
		}
	}
	write(t, s.Key(), pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: der}), 0o600)
	if err := s.CanSwap(); err == nil || !strings.Contains(err.Error(), "is encrypted") {
		t.Errorf("got %v, want an error that the key is encrypted", err)
	}
}
