// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"crypto/x509"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func newPair(t *testing.T) servercerts.KeyPair {
	t.Helper()
	pair, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "test", NotAfter: time.Now().Add(time.Hour)})
	require.NoError(t, err)
	return pair
}

func write(t *testing.T, path string, content []byte, mode os.FileMode) {
	t.Helper()
	require.NoError(t, os.WriteFile(path, content, mode))
	require.NoError(t, os.Chmod(path, mode))
}

func chainOf(t *testing.T, pair servercerts.KeyPair) []*x509.Certificate {
	t.Helper()
	chain, _, err := userfile.Certificates(pair.CertPEM)
	require.NoError(t, err)
	return chain
}

func listing(t *testing.T, s Set) map[string]os.FileMode {
	t.Helper()
	entries, err := os.ReadDir(filepath.Dir(string(s)))
	require.NoError(t, err)
	modes := map[string]os.FileMode{}
	for _, entry := range entries {
		info, err := entry.Info()
		require.NoError(t, err)
		modes[entry.Name()] = info.Mode()
	}
	return modes
}

var swapStepCount = len(Set("").swapSteps(make([]swapFile, 2)))

// filesFor returns the files that a swap to the given pair replaces.
func filesFor(t *testing.T, s Set, pair servercerts.KeyPair) []swapFile {
	t.Helper()
	next, _, err := userfile.PrivateKey(pair.KeyPEM)
	require.NoError(t, err)
	key, err := s.keyFile(next)
	require.NoError(t, err)
	return append(s.keystoreFiles(next, chainOf(t, pair), t.Errorf), key, s.certificateFile(pair.CertPEM))
}

func TestSwapInterruptedAtEachStep(t *testing.T) {
	t.Parallel()
	before, after := newPair(t), newPair(t)
	for done := range swapStepCount + 1 {
		s := Set(filepath.Join(t.TempDir(), "web"))
		write(t, s.Key(), before.KeyPEM, 0o640)
		write(t, s.Certificate(), before.CertPEM, 0o664)
		write(t, s.NextKey(), after.KeyPEM, 0o600)
		for _, step := range s.swapSteps(filesFor(t, s, after))[:done] {
			require.NoError(t, step())
		}
		interrupted, err := userfile.ReadKeyPair(s.Certificate(), s.Key())
		if err != nil {
			t.Fatalf("after %d steps: %v", done, err)
		}
		require.NoError(t, s.Prepare(t.Context()))
		recovered, err := userfile.ReadKeyPair(s.Certificate(), s.Key())
		if err != nil || !recovered.Leaf.Equal(interrupted.Leaf) {
			t.Fatalf("after %d steps, recovery changed the key pair: %v", done, err)
		}
		want := map[string]os.FileMode{"web.key": 0o640, "web.crt": 0o664}
		if !recovered.Leaf.Equal(chainOf(t, after)[0]) {
			want["web.key.new"] = 0o600
		}
		if diff := cmp.Diff(want, listing(t, s)); diff != "" {
			t.Errorf("after %d steps and recovery (-want +got):\n%s", done, diff)
		}
	}
}

func TestWriteCertificate(t *testing.T) {
	t.Parallel()
	pair, s := newPair(t), Set(filepath.Join(t.TempDir(), "web"))
	write(t, s.NextKey(), pair.KeyPEM, 0o600)
	require.NoError(t, s.WriteCertificate(t.Context(), chainOf(t, pair), t.Errorf))
	if diff := cmp.Diff(map[string]os.FileMode{"web.key": 0o600, "web.crt": 0o644}, listing(t, s)); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
	if err := s.WriteCertificate(t.Context(), chainOf(t, newPair(t)), t.Errorf); err == nil {
		t.Error("WriteCertificate accepted a certificate that does not match the key")
	}
	key, err := ReadKey(s.Key())
	require.NoError(t, err)
	if err := s.CreateKey(t.Context(), s.Key(), key); err == nil {
		t.Error("CreateKey overwrote an existing key")
	}
}

func TestWriteRootsFollowsLink(t *testing.T) {
	t.Parallel()
	pair, s, target := newPair(t), Set(filepath.Join(t.TempDir(), "web")), filepath.Join(t.TempDir(), "roots")
	write(t, target, nil, 0o644)
	require.NoError(t, os.Symlink(target, s.Roots()))
	for _, want := range []bool{true, false} {
		if changed, err := s.WriteRoots(chainOf(t, pair)); err != nil || changed != want {
			t.Errorf("changed is %t, want %t: %v", changed, want, err)
		}
	}
	if _, err := ReadCertificates(target); err != nil {
		t.Error(err)
	}
}

func TestPrepareProtectsKeys(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]string{"web.crt": "holds a private key", "web-ca.crt": "holds a private key", "web-ca.key": "belongs to the key"} {
		dir := t.TempDir()
		write(t, filepath.Join(dir, file), newPair(t).KeyPEM, 0o600)
		if err := Set(filepath.Join(dir, "web")).Prepare(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error is %v, want %q", file, err, want)
		}
	}
}
