// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"archive/zip"
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"k8s.io/client-go/util/cert"
)

var recordWith = flag.String("record-with", "", "record the fixtures with this released pinnace binary before testing")

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, elements ...string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(elements...))
	check(t, err)
	return data
}

// pack archives dir. Unlike git, an archive keeps file modes and compresses etcd's preallocated 64 MB WAL.
func pack(t *testing.T, archive, dir string) {
	t.Helper()
	var data bytes.Buffer
	writer := zip.NewWriter(&data)
	check(t, writer.AddFS(os.DirFS(dir)))
	check(t, writer.Close())
	check(t, os.WriteFile(archive, data.Bytes(), 0o644))
}

// unpack extracts an archive to a temporary directory.
func unpack(t *testing.T, archive string) string {
	t.Helper()
	reader, err := zip.OpenReader(archive)
	check(t, err)
	defer reader.Close()
	dir := t.TempDir()
	check(t, os.CopyFS(dir, reader))
	for _, file := range reader.File {
		check(t, os.Chmod(filepath.Join(dir, file.Name), file.Mode()&fs.ModePerm))
	}
	return dir
}

func parseCertificate(t *testing.T, data []byte) *x509.Certificate {
	t.Helper()
	chain, err := cert.ParseCertsPEM(data)
	check(t, err)
	return chain[0]
}

// setCertificateAge re-signs the certificates in dir with the CA in dir, changing only their validity periods. TLS uses
// the real clock, so a server test would otherwise depend on how long ago the fixture was recorded.
func setCertificateAge(t *testing.T, dir string, age time.Duration) {
	t.Helper()
	ca, err := tls.X509KeyPair(readFile(t, dir, "ca.crt"), readFile(t, dir, "ca.key"))
	check(t, err)
	shift := time.Since(ca.Leaf.NotBefore) - age
	names, err := fs.Glob(os.DirFS(dir), "*.crt")
	check(t, err)
	for _, name := range names {
		template := parseCertificate(t, readFile(t, dir, name))
		template.NotBefore, template.NotAfter = template.NotBefore.Add(shift), template.NotAfter.Add(shift)
		template.ExtraExtensions = template.Extensions
		der, err := x509.CreateCertificate(rand.Reader, template, ca.Leaf, template.PublicKey, ca.PrivateKey)
		check(t, err)
		encoded, err := cert.EncodeCertificates(&x509.Certificate{Raw: der})
		check(t, err)
		check(t, os.WriteFile(filepath.Join(dir, name), encoded, 0o644))
	}
}

func verifyCertificate(t *testing.T, certificate, caBundle []byte, dnsName string, now time.Time) {
	t.Helper()
	roots, err := cert.NewPoolFromBytes(caBundle)
	check(t, err)
	if _, err := parseCertificate(t, certificate).Verify(x509.VerifyOptions{Roots: roots, DNSName: dnsName, CurrentTime: now}); err != nil {
		t.Errorf("verifying the certificate with the released CA: %v", err)
	}
}
