// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"encoding/asn1"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %q", err, text)
	}
}

// withKeystores installs a pair and both keystores.
func withKeystores(t *testing.T, pair servercerts.KeyPair) Set {
	t.Helper()
	s, password := Set(filepath.Join(t.TempDir(), "web")), filepath.Join(t.TempDir(), "password")
	write(t, password, []byte("sesame\r\nignored\n"), 0o600)
	write(t, s.Key(), pair.KeyPEM, 0o640)
	write(t, s.Certificate(), pair.CertPEM, 0o644)
	require.NoError(t, s.UpdateExtras(t.Context(), func(e *Extras) { e.PEM, e.PasswordFile = true, password }))
	wantKeystoreUpdates(t, s, s.PEM(), s.PKCS12())
	return s
}

func wantKeystoreUpdates(t *testing.T, s Set, want ...string) {
	t.Helper()
	got, err := s.UpdateKeystores(t.Context(), s.Key(), t.Logf)
	require.NoError(t, err)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("updated keystores (-want +got):\n%s", diff)
	}
}

func TestKeystoresAreSwappedWithTheCertificate(t *testing.T) {
	t.Parallel()
	before, after := newPair(t), newPair(t)
	for done := range len(Set("").swapSteps(make([]swapFile, 4))) + 1 {
		s := withKeystores(t, before)
		require.NoError(t, os.Chmod(s.PKCS12(), 0o400))
		write(t, s.NextKey(), after.KeyPEM, 0o600)
		for _, step := range s.swapSteps(filesFor(t, s, after))[:done] {
			require.NoError(t, step())
		}
		wantKeystoreUpdates(t, s)
		require.NoError(t, s.Prepare(t.Context()))
		wantKeystoreUpdates(t, s)
		if got := listing(t, s); got["web.pem"] != 0o640 || got["web.p12"] != 0o400 {
			t.Errorf("after %d steps and recovery, the modes are %v", done, got)
		}
	}
}

func TestKeystoresAreRepaired(t *testing.T) {
	t.Parallel()
	s := withKeystores(t, newPair(t))
	require.NoError(t, os.Remove(s.PKCS12()))
	write(t, s.PEM(), nil, 0o666)
	wantKeystoreUpdates(t, s, s.PEM(), s.PKCS12())
	if got := listing(t, s); got["web.pem"] != 0o640 || got["web.p12"] != 0o640 {
		t.Errorf("the modes are %v, want that of the key", got)
	}
	write(t, s.Extras().PasswordFile, []byte("changed"), 0o600)
	wantKeystoreUpdates(t, s, s.PKCS12())
}

func TestRenewalWithoutThePassword(t *testing.T) {
	t.Parallel()
	pair := newPair(t)
	s := withKeystores(t, pair)
	require.NoError(t, os.Remove(s.Extras().PasswordFile))
	// An unrelated NAME.key.new belongs to a pending request, and must survive a swap with the same key.
	write(t, s.NextKey(), newPair(t).KeyPEM, 0o600)
	chain := append(chainOf(t, pair), chainOf(t, newPair(t))...)
	require.NoError(t, s.WriteCertificate(t.Context(), chain, t.Logf))
	if stored, err := ReadCertificates(s.PEM()); err != nil || len(stored) != 2 || listing(t, s)["web.key.new"] != 0o600 {
		t.Errorf("web.pem has %d certificates, and the files are %v: %v", len(stored), listing(t, s), err)
	}
	_, err := s.UpdateKeystores(t.Context(), s.Key(), t.Logf)
	wantError(t, err, "cannot write "+s.PKCS12())
}

func TestCheckKeystores(t *testing.T) {
	t.Parallel()
	pair, s := newPair(t), Set(filepath.Join(t.TempDir(), "web"))
	write(t, s.Key(), pair.KeyPEM, 0o600)
	for _, foreign := range [][]byte{pair.CertPEM, newPair(t).KeyPEM} {
		write(t, s.PEM(), foreign, 0o644)
		wantError(t, s.CheckKeystores(Extras{PEM: true}, s.Key()), "would be overwritten")
	}
	write(t, s.PEM(), append(pair.KeyPEM, pair.CertPEM...), 0o600)
	require.NoError(t, s.CheckKeystores(Extras{PEM: true}, s.Key()))
	wantError(t, s.CheckKeystores(Extras{PEM: true}, s.PEM()), "is also the file of the key")

	path := string(s) + ".password"
	for password, want := range map[string]string{
		"\nsecond": "has no password", "pässword": "printable ASCII", "\ufeffpassword": "byte order mark", "password \n": "ends with a space",
	} {
		write(t, path, []byte(password), 0o600)
		wantError(t, s.CheckKeystores(Extras{PasswordFile: path}, s.Key()), want)
	}
}

func TestKeystoreWithAnotherKeyIsKept(t *testing.T) {
	t.Parallel()
	pair := newPair(t)
	s := withKeystores(t, pair)
	content, err := os.ReadFile(s.PKCS12())
	require.NoError(t, err)
	k := findKeyBag(content)
	var errs [4]error
	k.data.Content, errs[0] = asn1.Marshal(slices.Repeat(k.bags, 2))
	k.parts[k.part].FullBytes, errs[1] = asn1.Marshal(k.data)
	k.file.AuthSafe.Content, errs[2] = asn1.Marshal(k.parts)
	content, errs[3] = asn1.Marshal(k.file)
	require.NoError(t, errors.Join(errs[:]...))
	added := map[string][]byte{s.PEM(): slices.Concat(pair.CertPEM, pair.KeyPEM, newPair(t).KeyPEM), s.PKCS12(): content}
	for path, content := range added {
		write(t, path, content, 0o600)
	}
	require.NoError(t, s.WriteCertificate(t.Context(), append(chainOf(t, pair), chainOf(t, newPair(t))...), t.Logf))
	for _, path := range []string{s.PEM(), s.PKCS12()} {
		_, err := s.UpdateKeystores(t.Context(), s.Key(), t.Logf)
		wantError(t, err, path+": it holds several keys")
		if got, err := os.ReadFile(path); err != nil || !slices.Equal(got, added[path]) {
			t.Errorf("%s was replaced: %v", path, err)
		}
		require.NoError(t, os.Remove(path))
	}
	wantKeystoreUpdates(t, s, s.PKCS12())
}

// The ">>" of Windows PowerShell appends UTF-16, whatever the file's encoding.
func TestKeystoreWithAnAppendedKeyIsKept(t *testing.T) {
	t.Parallel()
	pair := newPair(t)
	s := withKeystores(t, pair)
	appended, err := unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewEncoder().Bytes(newPair(t).KeyPEM)
	require.NoError(t, err)
	content := slices.Concat(pair.CertPEM, pair.KeyPEM, appended)
	write(t, s.PEM(), content, 0o600)
	_, err = s.UpdateKeystores(t.Context(), s.Key(), t.Logf)
	wantError(t, err, s.PEM()+": it holds several keys")
	if got, err := os.ReadFile(s.PEM()); err != nil || !slices.Equal(got, content) {
		t.Errorf("%s was replaced: %v", s.PEM(), err)
	}
}
