// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestOnlyCertgenGeneratesRootsAndKeys(t *testing.T) {
	forbidden := regexp.MustCompile(`x509\.Marshal\w+PrivateKey|(ecdsa|rsa|ed25519)\.GenerateKey|IsCA\s*[:=]\s*true|` +
		`MarshalPrivateKeyToPEM|MakeEllipticPrivateKeyPEM|NewSelfSignedCACert|GenerateSelfSignedCertKey`)
	exempt := []string{"internal/certs", "internal/testing"}
	repository := os.DirFS("../..")
	for _, dir := range []string{"cmd", "internal", "pkg"} {
		require.NoError(t, fs.WalkDir(repository, dir, func(path string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case slices.Contains(exempt, path), entry.Name() == "testdata":
				return fs.SkipDir
			case !strings.HasSuffix(path, ".go"), strings.HasSuffix(path, "_test.go"), strings.HasPrefix(entry.Name(), "zz_generated"):
				return nil
			}
			source, err := fs.ReadFile(repository, path)
			for _, match := range forbidden.FindAll(source, -1) {
				t.Errorf("%s contains %q; use internal/certs instead", path, match)
			}
			return err
		}))
	}
}
