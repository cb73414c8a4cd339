// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"archive/zip"
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// since is the position in hack/releases.txt of the first release that has some kind of data.
type since int

const (
	allReleases since = iota
	// releasesWithRotation also have key rings, pki.pinnace.dev objects, backups and CLI files.
	releasesWithRotation
	// releasesWithEnrollment also have tokens, self-renewing certificates, custom resources and a cluster backup.
	releasesWithEnrollment
	// releasesWithACME also have ACME objects, imported intermediates, keys in a device and holds.
	releasesWithACME
	// releasesWithGrantStates also have approvals of grants, ended holds, clock records and test clusters.
	releasesWithGrantStates
	// releasesWithLineages also have the lineages of backups, the IDs of holds, and namespace IDs in the records of projection.
	releasesWithLineages
	// releasesWithMarkers also have ACME markers, the lists of keys that projection has copied, and the settings of test clusters.
	releasesWithMarkers
	// releasesWithDatabaseDate also have the time at which the database was created. The release before them added no data.
	releasesWithDatabaseDate = releasesWithMarkers + 2
	// releasesWithDatabaseID have an ID in place of that date. They also have the ID of the host cluster, the lifetimes of pod
	// certificates, and the denied pods.
	releasesWithDatabaseID = releasesWithDatabaseDate + 1
)

func (s since) includes(t *testing.T, release string) bool {
	t.Helper()
	return slices.Contains(s.commits(t), release)
}

// commits returns the first eight digits of each commit, which name its directory in testdata.
func (s since) commits(t *testing.T) []string {
	t.Helper()
	var commits []string
	for line := range strings.Lines(string(readFile(t, "../../../hack/releases.txt"))) {
		_, commit, _ := strings.Cut(strings.TrimSpace(line), " ")
		commits = append(commits, commit[:8])
	}
	return commits[s:]
}

func dataDirFixture(release string) string { return filepath.Join("testdata", release, "data-dir.zip") }
func secretsFixture(release string) string { return filepath.Join("testdata", release, "secrets.zip") }

func enrollmentFixture(release string) string {
	return filepath.Join("testdata", release, "enrollment.zip")
}

func customResourcesFixture(release string) string {
	return filepath.Join("testdata", release, "custom-resources.zip")
}

func eachRelease(t *testing.T, releases since, test func(t *testing.T, release string)) {
	t.Helper()
	for _, release := range releases.commits(t) {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			test(t, release)
		})
	}
}

func readFile(t *testing.T, elements ...string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(elements...))
	require.NoError(t, err)
	return data
}

// pack archives dir. Unlike git, an archive keeps file modes and compresses etcd's preallocated 64 MB WAL.
func pack(t *testing.T, archive, dir string) {
	t.Helper()
	var data bytes.Buffer
	writer := zip.NewWriter(&data)
	require.NoError(t, writer.AddFS(os.DirFS(dir)))
	require.NoError(t, writer.Close())
	require.NoError(t, os.WriteFile(archive, data.Bytes(), 0o644))
}

func unpack(t *testing.T, archive string) string {
	t.Helper()
	reader, err := zip.OpenReader(archive)
	require.NoError(t, err)
	defer reader.Close()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, reader))
	for _, file := range reader.File {
		require.NoError(t, os.Chmod(filepath.Join(dir, file.Name), file.Mode()&fs.ModePerm))
	}
	return dir
}

func parseCertificate(t *testing.T, data []byte) *x509.Certificate {
	t.Helper()
	chain, err := cert.ParseCertsPEM(data)
	require.NoError(t, err)
	return chain[0]
}

// setCertificateAge re-signs the certificates in dir with the CA in dir, changing only their validity periods. TLS uses
// the real clock, so a server test would otherwise depend on how long ago the fixture was recorded.
func setCertificateAge(t *testing.T, dir string, age time.Duration) {
	t.Helper()
	ca, err := tls.X509KeyPair(readFile(t, dir, "ca.crt"), readFile(t, dir, "ca.key"))
	require.NoError(t, err)
	shift := time.Since(ca.Leaf.NotBefore) - age
	names, err := fs.Glob(os.DirFS(dir), "*.crt")
	require.NoError(t, err)
	for _, name := range names {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), shifted(t, readFile(t, dir, name), ca, shift), 0o644))
	}
}

func shifted(t *testing.T, certificate []byte, ca tls.Certificate, shift time.Duration) []byte {
	t.Helper()
	template := parseCertificate(t, certificate)
	template.NotBefore, template.NotAfter = template.NotBefore.Add(shift), template.NotAfter.Add(shift)
	template.ExtraExtensions = template.Extensions
	der, err := x509.CreateCertificate(rand.Reader, template, ca.Leaf, template.PublicKey, ca.PrivateKey)
	require.NoError(t, err)
	encoded, err := cert.EncodeCertificates(&x509.Certificate{Raw: der})
	require.NoError(t, err)
	return encoded
}

// setRingAge is like setCertificateAge, for a CA with several keys. It also shifts the rotation schedule. It does not use package
// keyring, so that the files keep their released format.
func setRingAge(t *testing.T, dir string, age time.Duration) {
	t.Helper()
	var ring map[string]any
	require.NoError(t, json.Unmarshal(readFile(t, dir, "rotation.json"), &ring))
	shift := time.Since(parseCertificate(t, readFile(t, dir, "ca.crt")).NotBefore) - age
	roots := readFile(t, dir, "ca.crt")
	for _, entry := range ring["keys"].([]any) {
		key := entry.(map[string]any)
		certificate, private := []byte(key["certificate"].(string)), readFile(t, dir, "ca.key")
		if stored, ok := key["privateKey"].(string); ok {
			private = []byte(stored)
		}
		ca, err := tls.X509KeyPair(certificate, private)
		require.NoError(t, err)
		root := shifted(t, certificate, ca, shift)
		key["certificate"], roots = string(root), bytes.Replace(roots, certificate, root, 1)
		for _, field := range []string{"publishedAt", "retireAt"} {
			if text, ok := key[field].(string); ok {
				at, err := time.Parse(time.RFC3339, text)
				require.NoError(t, err)
				key[field] = at.Add(shift)
			}
		}
	}
	state, err := json.Marshal(ring)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "rotation.json"), state, 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "ca.crt"), roots, 0o644))
}

func verifyCertificate(t *testing.T, certificate, caBundle []byte, dnsName string, now time.Time) {
	t.Helper()
	roots, err := cert.NewPoolFromBytes(caBundle)
	require.NoError(t, err)
	if _, err := parseCertificate(t, certificate).Verify(x509.VerifyOptions{Roots: roots, DNSName: dnsName, CurrentTime: now}); err != nil {
		t.Errorf("verifying the certificate with the released CA: %v", err)
	}
}
