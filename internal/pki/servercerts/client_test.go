// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"crypto/x509"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestIssueClient(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	bundle, err := Ensure(t.Context(), Config{Dir: dir})
	require.NoError(t, err)
	ca, err := LoadCA(dir)
	require.NoError(t, err)
	client, err := ca.IssueClient("ada", []string{"devs", "ops"}, time.Hour)
	require.NoError(t, err)
	roots := x509.NewCertPool()
	roots.AddCert(bundle.CA.Certificate)
	if _, err := client.Certificate.Verify(x509.VerifyOptions{Roots: roots, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}); err != nil {
		t.Error(err)
	}
	subject := client.Certificate.Subject
	if subject.CommonName != "ada" || len(subject.Organization) != 2 || !slices.Contains(subject.Organization, "devs") || !slices.Contains(subject.Organization, "ops") {
		t.Errorf("got subject %s, want user ada in groups devs and ops", subject)
	}
	if left := time.Until(client.Certificate.NotAfter); left > time.Hour || left < 50*time.Minute {
		t.Errorf("the certificate is valid for %s, want an hour", left)
	}
	long, err := ca.IssueClient("ada", nil, 100*365*24*time.Hour)
	require.NoError(t, err)
	if !long.Certificate.NotAfter.Equal(ca.Certificate.NotAfter) {
		t.Errorf("the certificate expires at %s, want the CA's expiry %s", long.Certificate.NotAfter, ca.Certificate.NotAfter)
	}
	if _, err := ca.IssueClient("", nil, time.Hour); err == nil {
		t.Error("issued a certificate with an empty name")
	}
}

func TestLoadCAErrors(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		change func(dir string) error
		want   string // the expected error; DIR stands for the test's directory
	}{
		"no directory":      {os.RemoveAll, "directory DIR cannot be read: no such file or directory"},
		"no certificate":    {func(dir string) error { return os.Remove(filepath.Join(dir, "ca.crt")) }, "DIR/ca.crt is missing"},
		"no key":            {func(dir string) error { return os.Remove(filepath.Join(dir, "ca.key")) }, "DIR/ca.key is missing, but DIR/ca.crt exists: "},
		"not a certificate": {func(dir string) error { return os.WriteFile(filepath.Join(dir, "ca.crt"), []byte("x"), 0o600) }, "DIR/ca.crt is invalid: "},
		"not a key":         {func(dir string) error { return os.WriteFile(filepath.Join(dir, "ca.key"), []byte("x"), 0o600) }, "DIR/ca.key is invalid: "},
		"mismatched key": {func(dir string) error {
			return os.Rename(filepath.Join(dir, "admin.key"), filepath.Join(dir, "ca.key"))
		}, "DIR/ca.crt and DIR/ca.key do not match: "},
		"key is a symlink": {func(dir string) error {
			return errors.Join(os.Rename(filepath.Join(dir, "ca.key"), dir+".key"), os.Symlink(dir+".key", filepath.Join(dir, "ca.key")))
		}, "DIR/ca.key is not a regular file: "},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(t.TempDir(), "pki")
			_, err := Ensure(t.Context(), Config{Dir: dir})
			require.NoError(t, err)
			require.NoError(t, tt.change(dir))
			want := strings.ReplaceAll(tt.want, "DIR", dir)
			if _, err := LoadCA(dir); err == nil || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("error:\n%v\nwant one that begins with:\n%s", err, want)
			}
		})
	}
}

// Copying the directory can loosen its permissions. LoadCA restricts them before it uses the key.
func TestLoadCARestrictsPermissions(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "pki")
	_, err := Ensure(t.Context(), Config{Dir: dir})
	require.NoError(t, err)
	key := filepath.Join(dir, "ca.key")
	require.NoError(t, errors.Join(os.Chmod(dir, 0o755), os.Chmod(key, 0o644)))
	_, err = LoadCA(dir)
	require.NoError(t, err)
	for path, want := range map[string]os.FileMode{dir: 0o700, key: 0o600} {
		if info, err := os.Stat(path); err != nil || info.Mode().Perm() != want {
			t.Errorf("%s: %v %v, want mode %o", path, info.Mode(), err, want)
		}
	}
}
