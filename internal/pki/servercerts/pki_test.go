// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"bytes"
	"context"
	"crypto"
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
	testclock "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

var start = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

type fixture struct {
	config Config
	clock  *testclock.FakePassiveClock
	env    env
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{clock: testclock.NewFakePassiveClock(start)}
	f.config = Config{Dir: filepath.Join(t.TempDir(), "data", "pki"), Clock: f.clock}
	f.env = realEnv(f.clock)
	f.env.hostname = func() (string, error) { return "Host.Example.com", nil }
	return f
}

func (f *fixture) ensure(t *testing.T) *Bundle {
	t.Helper()
	bundle, err := ensure(t.Context(), f.config, f.env)
	require.NoError(t, err)
	return bundle
}

func (f *fixture) path(name string) string { return filepath.Join(f.config.Dir, name) }

func TestEnsureCreatesAllFiles(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.config.Names = []string{"pinnace.example.com", "localhost", "*.example.com"}
	f.config.IPs = []net.IP{net.ParseIP("192.0.2.1"), net.IPv4zero, net.IPv6zero, net.ParseIP("127.0.0.1"), net.ParseIP("2001:db8::1")}
	bundle := f.ensure(t)

	for name, tt := range map[string]struct {
		pair     KeyPair
		certFile string
		keyFile  string
		want     x509.Certificate
	}{
		"ca": {bundle.CA, bundle.CAFile, bundle.CAKeyFile, x509.Certificate{
			Subject: pkix.Name{CommonName: "pinnace-ca"}, NotAfter: start.Add(10 * 365 * 24 * time.Hour), IsCA: true, MaxPathLenZero: true,
			KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign | x509.KeyUsageDigitalSignature,
		}},
		"serving": {bundle.Serving, bundle.ServingCertFile, bundle.ServingKeyFile, x509.Certificate{
			Subject: pkix.Name{CommonName: "pinnace"}, NotAfter: start.Add(365 * 24 * time.Hour), MaxPathLen: -1,
			KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
			DNSNames: []string{
				"*.example.com", "host.example.com", "kubernetes", "kubernetes.default", "kubernetes.default.svc", "localhost", "pinnace.example.com",
			},
			IPAddresses: []net.IP{net.IPv6loopback, net.ParseIP("2001:db8::1"), net.IPv4(127, 0, 0, 1).To4(), net.IPv4(192, 0, 2, 1).To4()},
		}},
		"admin": {bundle.Admin, bundle.AdminCertFile, bundle.AdminKeyFile, x509.Certificate{
			Subject: pkix.Name{CommonName: "kubernetes-admin", Organization: []string{"system:masters"}}, NotAfter: start.Add(365 * 24 * time.Hour), MaxPathLen: -1,
			KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		}},
	} {
		cert := tt.pair.Certificate
		got := x509.Certificate{
			Subject: pkix.Name{CommonName: cert.Subject.CommonName, Organization: cert.Subject.Organization}, NotAfter: cert.NotAfter, IsCA: cert.IsCA,
			MaxPathLen: cert.MaxPathLen, MaxPathLenZero: cert.MaxPathLenZero, KeyUsage: cert.KeyUsage, ExtKeyUsage: cert.ExtKeyUsage,
			DNSNames: cert.DNSNames, IPAddresses: cert.IPAddresses,
		}
		if diff := cmp.Diff(tt.want, got); diff != "" {
			t.Errorf("%s differs (-want +got):\n%s", name, diff)
		}
		if want := start.Add(-5 * time.Minute); !cert.NotBefore.Equal(want) {
			t.Errorf("%s: valid from %s, want %s", name, cert.NotBefore, want)
		}
		if bits := cert.SerialNumber.BitLen(); cert.SerialNumber.Sign() <= 0 || bits < 64 || bits > 128 {
			t.Errorf("%s: got serial number %s, want a positive number of 64 to 128 bits", name, cert.SerialNumber)
		}
		if !cert.BasicConstraintsValid || len(cert.SubjectKeyId) != 20 {
			t.Errorf("%s: got basic constraints %t and subject key identifier %x, want true and 20 bytes", name, cert.BasicConstraintsValid, cert.SubjectKeyId)
		}
		if name != "ca" && !bytes.Equal(cert.AuthorityKeyId, bundle.CA.Certificate.SubjectKeyId) {
			t.Errorf("%s: authority key identifier %x, want %x", name, cert.AuthorityKeyId, bundle.CA.Certificate.SubjectKeyId)
		}
		if key, ok := tt.pair.Key.(*ecdsa.PrivateKey); !ok || !bytes.HasPrefix(tt.pair.KeyPEM, []byte("-----BEGIN EC PRIVATE KEY")) ||
			key.Curve != elliptic.P256() || !key.PublicKey.Equal(cert.PublicKey) {
			t.Errorf("%s: got a %T, want the certificate's P-256 key", name, tt.pair.Key)
		}
		for file, want := range map[string]struct {
			path    string
			content []byte
			mode    os.FileMode
		}{
			name + ".crt": {tt.certFile, tt.pair.CertPEM, 0o644},
			name + ".key": {tt.keyFile, tt.pair.KeyPEM, 0o600},
		} {
			content, err := os.ReadFile(f.path(file))
			info, statErr := os.Stat(f.path(file))
			require.NoError(t, errors.Join(err, statErr))
			if want.path != f.path(file) || !bytes.Equal(content, want.content) || info.Mode() != want.mode {
				t.Errorf("%s: unexpected path, mode or content: %s, %s\n%s", file, want.path, info.Mode(), content)
			}
		}
	}
	info, err := os.Stat(f.config.Dir)
	require.NoError(t, err)
	if info.Mode().Perm() != 0o700 {
		t.Errorf("got directory mode %s, want 0700", info.Mode())
	}
	entries, err := os.ReadDir(f.config.Dir)
	require.NoError(t, err)
	if len(entries) != 7 {
		t.Errorf("got files %v, want 7 files", entries)
	}
	verify(t, bundle)
	t.Run("openssl", func(t *testing.T) { verifyWithOpenSSL(t, f) })

	again := f.ensure(t)
	if diff := cmp.Diff(pems(bundle), pems(again)); diff != "" {
		t.Errorf("a second run changes files: %s", diff)
	}
}

func pems(b *Bundle) []string {
	var all []string
	for _, pair := range []KeyPair{b.CA, b.Serving, b.Admin} {
		all = append(all, string(pair.CertPEM), string(pair.KeyPEM))
	}
	return all
}

func verify(t *testing.T, b *Bundle) {
	t.Helper()
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(b.CA.CertPEM) {
		t.Fatal("CA.CertPEM is not a certificate")
	}
	for _, name := range []string{"localhost", "kubernetes.default.svc", "host.example.com", "a.example.com", "127.0.0.1", "::1", "192.0.2.1"} {
		options := x509.VerifyOptions{Roots: roots, CurrentTime: start, DNSName: name, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}
		if _, err := b.Serving.Certificate.Verify(options); err != nil {
			t.Errorf("verifying the serving certificate for %s: %v", name, err)
		}
	}
	for usage, ok := range map[x509.ExtKeyUsage]bool{x509.ExtKeyUsageClientAuth: true, x509.ExtKeyUsageServerAuth: false} {
		_, err := b.Admin.Certificate.Verify(x509.VerifyOptions{Roots: roots, CurrentTime: start, KeyUsages: []x509.ExtKeyUsage{usage}})
		if (err == nil) != ok {
			t.Errorf("unexpected result of verifying the admin certificate for usage %v: %v", usage, err)
		}
	}
}

func verifyWithOpenSSL(t *testing.T, f *fixture) {
	t.Helper()
	openssl, err := exec.LookPath("openssl")
	if err != nil {
		t.Skip("openssl not found; install it to verify the certificates independently")
	}
	at := fmt.Sprint(start.Unix())
	for _, args := range [][]string{
		{"verify", "-x509_strict", "-attime", at, "-CAfile", f.path("ca.crt"), "-purpose", "sslserver", "-verify_hostname", "localhost", f.path("serving.crt")},
		{"verify", "-x509_strict", "-attime", at, "-CAfile", f.path("ca.crt"), "-purpose", "sslserver", "-verify_ip", "127.0.0.1", f.path("serving.crt")},
		{"verify", "-x509_strict", "-attime", at, "-CAfile", f.path("ca.crt"), "-purpose", "sslclient", f.path("admin.crt")},
		{"pkey", "-in", f.path("ca.key"), "-check", "-noout"},
		{"pkey", "-in", f.path("serving.key"), "-check", "-noout"},
	} {
		if out, err := exec.CommandContext(t.Context(), openssl, args...).CombinedOutput(); err != nil {
			t.Errorf("openssl %s: %v\n%s", strings.Join(args, " "), err, out)
		}
	}
}

// changedFiles returns the names of the files that differ between two bundles.
func changedFiles(before, after *Bundle) []string {
	names := []string{"ca.crt", "ca.key", "serving.crt", "serving.key", "admin.crt", "admin.key"}
	var got []string
	b, a := pems(before), pems(after)
	for n, name := range names {
		if b[n] != a[n] {
			got = append(got, name)
		}
	}
	return got
}

func TestEnsureRenews(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	for name, tt := range map[string]struct {
		change func(t *testing.T, f *fixture)
		want   []string
	}{
		"nothing has changed":               {func(*testing.T, *fixture) {}, nil},
		"more than a third is left":         {func(_ *testing.T, f *fixture) { f.clock.SetTime(start.Add(243 * day)) }, nil},
		"less than a third is left":         {func(_ *testing.T, f *fixture) { f.clock.SetTime(start.Add(244 * day)) }, []string{"serving.crt", "admin.crt"}},
		"the certificates have expired":     {func(_ *testing.T, f *fixture) { f.clock.SetTime(start.Add(400 * day)) }, []string{"serving.crt", "admin.crt"}},
		"the clock has gone back 4 minutes": {func(_ *testing.T, f *fixture) { f.clock.SetTime(start.Add(-4 * time.Minute)) }, nil},
		"the host has another name":         {func(_ *testing.T, f *fixture) { f.env.hostname = func() (string, error) { return "other", nil } }, []string{"serving.crt"}},
		"the host name is unavailable": {func(_ *testing.T, f *fixture) {
			f.env.hostname = func() (string, error) { return "", errors.New("no") }
		}, []string{"serving.crt"}},
		"the host name is invalid":                 {func(_ *testing.T, f *fixture) { f.env.hostname = func() (string, error) { return "my_host", nil } }, []string{"serving.crt"}},
		"another name":                             {func(_ *testing.T, f *fixture) { f.config.Names = []string{"a.example.com"} }, []string{"serving.crt"}},
		"a duplicate name":                         {func(_ *testing.T, f *fixture) { f.config.Names = []string{"localhost"} }, nil},
		"another address":                          {func(_ *testing.T, f *fixture) { f.config.IPs = []net.IP{net.IPv4(10, 0, 0, 1)} }, []string{"serving.crt"}},
		"the unspecified address":                  {func(_ *testing.T, f *fixture) { f.config.IPs = []net.IP{net.IPv4zero} }, nil},
		"the serving certificate is gone":          {func(t *testing.T, f *fixture) { require.NoError(t, os.Remove(f.path("serving.crt"))) }, []string{"serving.crt"}},
		"the serving key pair is gone":             {func(t *testing.T, f *fixture) { removeAll(t, f, "serving.crt", "serving.key") }, []string{"serving.crt", "serving.key"}},
		"the admin key pair is gone":               {func(t *testing.T, f *fixture) { removeAll(t, f, "admin.crt", "admin.key") }, []string{"admin.crt", "admin.key"}},
		"the CA is gone":                           {func(t *testing.T, f *fixture) { removeAll(t, f, "ca.crt", "ca.key") }, []string{"ca.crt", "ca.key", "serving.crt", "serving.key", "admin.crt", "admin.key"}},
		"a key is readable by other users":         {func(t *testing.T, f *fixture) { require.NoError(t, os.Chmod(f.path("admin.key"), 0o644)) }, nil},
		"admin.crt has another subject":            {changeAdminSubject, []string{"admin.crt"}},
		"a leftover temporary file":                {func(t *testing.T, f *fixture) { require.NoError(t, os.WriteFile(f.path(".tmp-1"), nil, 0o600)) }, nil},
		"the directory is readable by other users": {func(t *testing.T, f *fixture) { require.NoError(t, os.Chmod(f.config.Dir, 0o755)) }, nil},
		"the key is in PKCS #8 form":               {pkcs8Key, []string{"serving.key"}},
		"an RSA key without a certificate":         {rsaKey, []string{"admin.crt", "admin.key"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			before := f.ensure(t)
			tt.change(t, f)
			f.wantChanges(t, before, tt.want)
		})
	}
}

// wantChanges checks that Ensure changes only the given files, and leaves a valid and private bundle.
func (f *fixture) wantChanges(t *testing.T, before *Bundle, want []string) {
	t.Helper()
	after := f.ensure(t)
	if diff := cmp.Diff(want, changedFiles(before, after)); diff != "" {
		t.Error(diff)
	}
	roots := x509.NewCertPool()
	roots.AddCert(after.CA.Certificate)
	for _, pair := range []KeyPair{after.Serving, after.Admin} {
		if _, err := pair.Certificate.Verify(x509.VerifyOptions{Roots: roots, CurrentTime: f.clock.Now(), KeyUsages: pair.Certificate.ExtKeyUsage}); err != nil {
			t.Errorf("verifying %s: %v", pair.Certificate.Subject, err)
		}
	}
	for path, mode := range map[string]os.FileMode{f.path("admin.key"): 0o600, f.config.Dir: 0o700} {
		if info, err := os.Stat(path); err != nil || info.Mode().Perm() != mode {
			t.Errorf("%s: %v %v, want mode %s", path, info.Mode(), err, mode)
		}
	}
	if _, err := os.Stat(f.path(".tmp-1")); err == nil {
		t.Error("the leftover temporary file was not removed")
	}
	if diff := cmp.Diff([]string(nil), changedFiles(after, f.ensure(t))); diff != "" {
		t.Errorf("a second run changed files, want no changes: %s", diff)
	}
}

// "openssl req -x509" encodes the subject differently and omits key usages.
func TestEnsureAfterOpenSSLRenewsTheCA(t *testing.T) {
	t.Parallel()
	require.Programs(t, "openssl")
	f := newFixture(t)
	// OpenSSL uses the real time. From an earlier start, age alone would renew the certificates.
	f.clock.SetTime(time.Now())
	before := f.ensure(t)
	openssl := exec.CommandContext(t.Context(), "openssl", "req", "-x509", "-key", f.path("ca.key"), "-subj", "/CN="+caName, "-days", "3650", "-out", f.path("ca.crt"))
	if out, err := openssl.CombinedOutput(); err != nil {
		t.Fatalf("running openssl: %v: %s", err, out)
	}
	f.clock.SetTime(time.Now())
	f.wantChanges(t, before, []string{"ca.crt", "serving.crt", "admin.crt"})
}

func removeAll(t *testing.T, f *fixture, names ...string) {
	t.Helper()
	for _, name := range names {
		require.NoError(t, os.Remove(f.path(name)))
	}
}

func changeAdminSubject(t *testing.T, f *fixture) {
	store, err := openStore(t.Context(), f.config.Dir, f.env)
	require.NoError(t, err)
	ca, err := store.load("ca")
	require.NoError(t, err)
	admin, err := store.load("admin")
	require.NoError(t, err)
	template := leafTemplate(pkix.Name{CommonName: "other"}, x509.ExtKeyUsageClientAuth, start.Add(-time.Minute), start.Add(5000*time.Hour))
	_, err = store.issue(admin, ca.certifier(template, nil))
	require.NoError(t, errors.Join(err, store.close()))
}

// pkcs8Key rewrites the serving key in PKCS #8 format, which "openssl genpkey" uses.
func pkcs8Key(t *testing.T, f *fixture) {
	content, err := os.ReadFile(f.path("serving.key"))
	require.NoError(t, err)
	key, err := DecodeKey(content)
	require.NoError(t, err)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(f.path("serving.key"), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), 0o600))
}

func TestCertificatesDoNotOutliveTheCA(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	ca := f.ensure(t).CA.Certificate
	f.clock.SetTime(ca.NotAfter.Add(-24 * time.Hour))
	if got := f.ensure(t); !got.Serving.Certificate.NotAfter.Equal(ca.NotAfter) || !got.Admin.Certificate.NotAfter.Equal(ca.NotAfter) {
		t.Errorf("valid until %s and %s, the CA until %s", got.Serving.Certificate.NotAfter, got.Admin.Certificate.NotAfter, ca.NotAfter)
	}
}

// TestEnsureAfterAKill checks that Ensure recovers if its first run was killed after writing any one of the files.
func TestEnsureAfterAKill(t *testing.T) {
	t.Parallel()
	files := []string{"ca.key", "ca.crt", "serving.key", "serving.crt", "admin.key", "admin.crt"}
	for n := range files {
		t.Run(fmt.Sprintf("after %d files", n), func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			killed := errors.New("killed")
			order := []string{}
			f.env.writeFile = func(path string, content []byte, mode os.FileMode) error {
				if len(order) == n {
					return killed
				}
				order = append(order, filepath.Base(path))
				return atomicfile.Write(path, content, mode)
			}
			if _, err := ensure(t.Context(), f.config, f.env); !errors.Is(err, killed) {
				t.Fatalf("got error %v, want the injected error", err)
			}
			if diff := cmp.Diff(files[:n], order); diff != "" {
				t.Error(diff)
			}
			f.env.writeFile = atomicfile.Write
			bundle := f.ensure(t)
			for _, pair := range []KeyPair{bundle.Serving, bundle.Admin} {
				require.NoError(t, pair.Certificate.CheckSignatureFrom(bundle.CA.Certificate))
			}
		})
	}
}

func TestEnsureErrors(t *testing.T) {
	t.Parallel()
	replace := func(name, content string) func(*testing.T, *fixture) {
		return func(t *testing.T, f *fixture) { require.NoError(t, os.WriteFile(f.path(name), []byte(content), 0o600)) }
	}
	swap := func(name, other string) func(*testing.T, *fixture) {
		return func(t *testing.T, f *fixture) {
			content, err := os.ReadFile(f.path(other))
			require.NoError(t, err)
			require.NoError(t, os.WriteFile(f.path(name), content, 0o600))
		}
	}
	const remedy = ": restore the file, or remove %s.crt and %s.key to regenerate them"
	withRemedy := func(text, pair string) string { return text + strings.ReplaceAll(remedy, "%s", pair) }
	const invalidCAHint = "restore the file, or remove ca.crt and ca.key to generate a new CA, which clients must then be configured to trust"
	for name, tt := range map[string]struct {
		change func(*testing.T, *fixture)
		want   string // the expected error; DIR stands for the test's directory
	}{
		"the CA's key is missing":              {func(t *testing.T, f *fixture) { removeAll(t, f, "ca.key") }, withRemedy("DIR/ca.key is missing, but DIR/ca.crt exists", "ca")},
		"the CA's certificate is missing":      {func(t *testing.T, f *fixture) { removeAll(t, f, "ca.crt") }, "DIR/ca.crt is missing, but its key and DIR/serving.crt exist: restore it, or remove DIR/ca.key to generate a new CA, which clients must then be configured to trust"},
		"ca.crt and serving.crt are missing":   {func(t *testing.T, f *fixture) { removeAll(t, f, "ca.crt", "serving.crt") }, "DIR/ca.crt is missing, but its key and DIR/admin.crt exist: restore it, or remove DIR/ca.key to generate a new CA, which clients must then be configured to trust"},
		"the CA's certificate is empty":        {replace("ca.crt", ""), withRemedy("DIR/ca.crt is invalid: no PEM certificate found", "ca")},
		"the CA's key is empty":                {replace("ca.key", ""), withRemedy("DIR/ca.key is invalid: no PEM private key found", "ca")},
		"the CA's certificate is half written": {truncateToHalf("ca.crt"), withRemedy("DIR/ca.crt is invalid: line 1: PEM block is truncated: missing -----END CERTIFICATE-----", "ca")},
		"the CA's key is half written":         {truncateToHalf("ca.key"), withRemedy("DIR/ca.key is invalid: line 1: PEM block is truncated: missing -----END EC PRIVATE KEY-----", "ca")},
		"the CA's key does not match":          {swap("ca.key", "admin.key"), withRemedy("DIR/ca.crt and DIR/ca.key do not match", "ca")},
		"ca.crt is not a CA certificate":       {func(t *testing.T, f *fixture) { swap("ca.crt", "admin.crt")(t, f); swap("ca.key", "admin.key")(t, f) }, "DIR/ca.crt is not a CA certificate: " + invalidCAHint},
		"the CA has expired":                   {func(_ *testing.T, f *fixture) { f.clock.SetTime(start.Add(11 * 365 * 24 * time.Hour)) }, "DIR/ca.crt expired at 2035-12-31T03:04:05Z: " + invalidCAHint},
		"the clock is far behind":              {func(_ *testing.T, f *fixture) { f.clock.SetTime(start.Add(-time.Hour)) }, "DIR/ca.crt is not valid before 2026-01-02T02:59:05Z, but the current time is 2026-01-02T02:04:05Z: check the system clock"},
		"the CA's certificate is a directory": {func(t *testing.T, f *fixture) {
			removeAll(t, f, "ca.crt")
			require.NoError(t, os.Mkdir(f.path("ca.crt"), 0o700))
		}, "DIR/ca.crt is not a regular file: replace it with the file itself"},
		"the CA's key is a link": {func(t *testing.T, f *fixture) {
			elsewhere := filepath.Join(t.TempDir(), "ca.key")
			require.NoError(t, os.Rename(f.path("ca.key"), elsewhere))
			require.NoError(t, os.Symlink(elsewhere, f.path("ca.key")))
		}, "DIR/ca.key is not a regular file: replace it with the file itself"},
		"the serving key is a directory": {func(t *testing.T, f *fixture) {
			removeAll(t, f, "serving.key")
			require.NoError(t, os.Mkdir(f.path("serving.key"), 0o700))
		}, "DIR/serving.key cannot be read: is a directory"},
		"the serving key is missing":          {func(t *testing.T, f *fixture) { removeAll(t, f, "serving.key") }, withRemedy("DIR/serving.key is missing, but DIR/serving.crt exists", "serving")},
		"the serving key does not match":      {swap("serving.key", "admin.key"), withRemedy("DIR/serving.crt and DIR/serving.key do not match", "serving")},
		"the serving certificate is text":     {replace("serving.crt", "hello"), withRemedy("DIR/serving.crt is invalid: no PEM certificate found", "serving")},
		"the serving certificate is a key":    {swap("serving.crt", "serving.key"), withRemedy(`DIR/serving.crt is invalid: no PEM certificate found: the block on line 1 is "EC PRIVATE KEY"`, "serving")},
		"the serving key is a certificate":    {swap("serving.key", "serving.crt"), withRemedy(`DIR/serving.key is invalid: no PEM private key found: the block on line 1 is "CERTIFICATE"`, "serving")},
		"the serving certificate is a chain":  {duplicateContent("serving.crt"), withRemedy("DIR/serving.crt is invalid: it has more than one certificate", "serving")},
		"serving.key has two keys":            {duplicateContent("serving.key"), withRemedy(`DIR/serving.key is invalid: line 6: unused PEM block "EC PRIVATE KEY": expected a single private key`, "serving")},
		"serving.crt has an unrelated issuer": {useUnrelatedIssuer("serving"), `DIR/serving.crt was issued by "CN=other", not by DIR/ca.crt: remove it and DIR/serving.key to regenerate them`},
		"admin.crt has an unrelated issuer":   {useUnrelatedIssuer("admin"), `DIR/admin.crt was issued by "CN=other", not by DIR/ca.crt: remove it and DIR/admin.key to regenerate them`},
		"the lock is a directory": {func(t *testing.T, f *fixture) {
			removeAll(t, f, "LOCK")
			require.NoError(t, os.Mkdir(f.path("LOCK"), 0o700))
		}, "directory DIR cannot be written: LOCK: is a directory"},
		"the directory is a file": {func(t *testing.T, f *fixture) {
			require.NoError(t, os.RemoveAll(f.config.Dir))
			require.NoError(t, os.WriteFile(f.config.Dir, nil, 0o600))
		}, "directory DIR cannot be created: not a directory"},
		"the directory is below a file": {func(t *testing.T, f *fixture) { f.config.Dir = filepath.Join(f.path("ca.crt"), "pki") }, "directory DIR cannot be created: not a directory"},
		"all configuration errors are reported": {func(_ *testing.T, f *fixture) {
			f.config = Config{Names: []string{"a b", "*.", "ok"}, IPs: []net.IP{{1}}}
		}, `pki: Dir: required
Names: "a b" is not a DNS name: a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')
Names: "*." is not a DNS name: a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character (e.g. '*.example.com', regex used for validation is '\*\.[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')
IPs: "?01" is not an address`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.ensure(t)
			tt.change(t, f)
			before := readAllFiles(t, f.config.Dir)
			_, err := ensure(t.Context(), f.config, f.env)
			if want := strings.ReplaceAll(tt.want, "DIR", f.config.Dir); err == nil || err.Error() != want {
				t.Errorf("error:\n%v\nwant:\n%s", err, want)
			}
			if diff := cmp.Diff(before, readAllFiles(t, f.config.Dir)); diff != "" {
				t.Errorf("files were changed: %s", diff)
			}
		})
	}
}

func readAllFiles(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	entries, _ := os.ReadDir(dir) // the directory may not exist
	for _, entry := range entries {
		content, _ := os.ReadFile(filepath.Join(dir, entry.Name())) // ignore the error for subdirectories
		files[entry.Name()] = string(content)
	}
	return files
}

func truncateToHalf(name string) func(*testing.T, *fixture) {
	return func(t *testing.T, f *fixture) {
		info, err := os.Stat(f.path(name))
		require.NoError(t, err)
		require.NoError(t, os.Truncate(f.path(name), info.Size()/2))
	}
}

func duplicateContent(name string) func(*testing.T, *fixture) {
	return func(t *testing.T, f *fixture) {
		content, err := os.ReadFile(f.path(name))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(f.path(name), append(content, content...), 0o600))
	}
}

// useUnrelatedIssuer replaces a key pair with one from an unrelated issuer.
func useUnrelatedIssuer(name string) func(*testing.T, *fixture) {
	return func(t *testing.T, f *fixture) {
		other, err := NewCA(CertificateConfig{Name: "other", NotBefore: start, NotAfter: start.Add(time.Hour)})
		require.NoError(t, err)
		require.NoError(t, errors.Join(os.WriteFile(f.path(name+".crt"), other.CertPEM, 0o600), os.WriteFile(f.path(name+".key"), other.KeyPEM, 0o600)))
	}
}

func rsaKey(t *testing.T, f *fixture) {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	require.NoError(t, err)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	require.NoError(t, err)
	removeAll(t, f, "admin.crt")
	require.NoError(t, os.WriteFile(f.path("admin.key"), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), 0o600))
}

func TestEnsureRejectsFilesOfAnotherUser(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("not applicable: changing file ownership requires root")
	}
	const nobody = 65534
	for name, what := range map[string]string{
		"":       "directory DIR",
		"ca.key": "DIR/ca.key",
		"ca.crt": "DIR/ca.crt",
	} {
		t.Run(what, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.ensure(t)
			require.NoError(t, os.Chown(f.path(name), nobody, nobody))
			before := readAllFiles(t, f.config.Dir)
			_, err := ensure(t.Context(), f.config, f.env)
			want := strings.ReplaceAll(what, "DIR", f.config.Dir) +
				" belongs to user 65534, but this process runs as user 0: run it as that user, or change the owner"
			if err == nil || err.Error() != want {
				t.Errorf("error:\n%v\nwant:\n%s", err, want)
			}
			if _, err := LoadCA(f.config.Dir); err == nil || err.Error() != want {
				t.Errorf("LoadCA returned:\n%v\nwant:\n%s", err, want)
			}
			if diff := cmp.Diff(before, readAllFiles(t, f.config.Dir)); diff != "" {
				t.Errorf("files were changed: %s", diff)
			}
			require.NoError(t, os.Chown(f.path(name), os.Geteuid(), os.Getegid()))
			f.ensure(t)
		})
	}
}

// A symlink owned by another user is rejected, because that user could point it to any directory that the server's user owns.
func TestEnsureRejectsSymlinkOfAnotherUser(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("not applicable: changing file ownership requires root")
	}
	f, victim := newFixture(t), t.TempDir()
	require.NoError(t, os.Chmod(victim, 0o755))
	require.NoError(t, os.MkdirAll(filepath.Dir(f.config.Dir), 0o700))
	require.NoError(t, os.Symlink(victim, f.config.Dir))
	require.NoError(t, os.Lchown(f.config.Dir, 65534, 65534))
	_, err := ensure(t.Context(), f.config, f.env)
	if want := "the link " + f.config.Dir + " belongs to user 65534, but this process runs as user 0: run it as that user, or change the owner"; err == nil || err.Error() != want {
		t.Errorf("error:\n%v\nwant:\n%s", err, want)
	}
	if info, err := os.Stat(victim); err != nil || info.Mode().Perm() != 0o755 || len(readAllFiles(t, victim)) > 0 {
		t.Errorf("the symlink's target was changed: %v %v", info.Mode(), err)
	}
}

func TestDecodeKey(t *testing.T) {
	t.Parallel()
	_, signer, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	signerDER, err := x509.MarshalPKCS8PrivateKey(signer)
	require.NoError(t, err)
	exchange, err := ecdhKey(t)
	require.NoError(t, err)
	for name, tt := range map[string]struct {
		block pem.Block
		want  string // error prefix; "" for success
	}{
		"a signing key":         {pem.Block{Type: "PRIVATE KEY", Bytes: signerDER}, ""},
		"a key exchange key":    {pem.Block{Type: "PRIVATE KEY", Bytes: exchange}, "line 1: invalid private key: it cannot sign"},
		"a damaged key":         {pem.Block{Type: "PRIVATE KEY", Bytes: []byte("x")}, "line 1: invalid private key: asn1: "},
		"a damaged EC key":      {pem.Block{Type: "EC PRIVATE KEY", Bytes: []byte("x")}, "line 1: invalid private key: x509: failed to parse EC private key: "},
		"a damaged certificate": {pem.Block{Type: "CERTIFICATE", Bytes: []byte("x")}, "no PEM private key found"},
		"a damaged RSA key":     {pem.Block{Type: "RSA PRIVATE KEY", Bytes: []byte("x")}, "line 1: invalid private key: asn1: "},
		"a DSA key":             {pem.Block{Type: "DSA PRIVATE KEY", Bytes: []byte("x")}, "line 1: DSA keys are not supported"},
		"an encrypted key":      {pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: signerDER}, "line 1: private key is encrypted; "},
		"a key with legacy PEM encryption": {
			pem.Block{Type: "EC PRIVATE KEY", Headers: map[string]string{"Proc-Type": "4,ENCRYPTED", "DEK-Info": "AES-256-CBC,00"}, Bytes: []byte("x")}, "line 1: private key is encrypted; ",
		},
	} {
		_, err := DecodeKey(pem.EncodeToMemory(&tt.block))
		if (err == nil) != (tt.want == "") || (err != nil && !strings.HasPrefix(err.Error(), tt.want)) {
			t.Errorf("%s: %v, want %q", name, err, tt.want)
		}
	}
	if _, err := decodeCertificates(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: []byte("x")})); err == nil {
		t.Error("decoding a damaged certificate succeeded, want an error")
	}
}

func ecdhKey(t *testing.T) ([]byte, error) {
	t.Helper()
	key, err := ecdh.X25519().GenerateKey(rand.Reader)
	require.NoError(t, err)
	return x509.MarshalPKCS8PrivateKey(key)
}

var errBroken = errors.New("the disk is broken")

// TestEnsureFailures injects a failure into each dependency, and checks that the next run recovers.
func TestEnsureFailures(t *testing.T) {
	t.Parallel()
	failWrite := func(name string, err error) func(*env) {
		return func(e *env) {
			e.writeFile = func(path string, content []byte, mode os.FileMode) error {
				if filepath.Base(path) == name {
					return err
				}
				return atomicfile.Write(path, content, mode)
			}
		}
	}
	for name, tt := range map[string]struct {
		inject func(*env)
		want   string // the expected error; DIR stands for the test's directory
	}{
		"no key": {func(e *env) {
			e.generateKey = func() (crypto.Signer, error) { return nil, errors.New("no entropy") }
		}, "creating DIR/ca.crt: no entropy"},
		"unknown curve": {func(e *env) {
			e.generateKey = func() (crypto.Signer, error) {
				return &ecdsa.PrivateKey{Curve: &elliptic.CurveParams{}, X: new(big.Int), Y: new(big.Int), D: new(big.Int)}, nil
			}
		}, "creating DIR/ca.crt: x509: unknown elliptic curve"},
		"no serial number":                {func(e *env) { e.random = iotest.ErrReader(errors.New("no entropy")) }, "creating DIR/ca.crt: serial number: no entropy"},
		"short read of the serial number": {func(e *env) { e.random = io.LimitReader(rand.Reader, 3) }, "creating DIR/ca.crt: serial number: unexpected EOF"},
		"write fails":                     {failWrite("ca.key", &os.PathError{Op: "write", Path: "temp", Err: errBroken}), "creating DIR/ca.crt: DIR/ca.key cannot be written: the disk is broken"},
		"rename fails":                    {failWrite("ca.key", &os.LinkError{Op: "rename", Err: errBroken}), "creating DIR/ca.crt: DIR/ca.key cannot be written: the disk is broken"},
		"later write fails":               {failWrite("serving.crt", errBroken), "creating DIR/serving.crt: DIR/serving.crt cannot be written: the disk is broken"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			tt.inject(&f.env)
			_, err := ensure(t.Context(), f.config, f.env)
			if want := strings.ReplaceAll(tt.want, "DIR", f.config.Dir); err == nil || err.Error() != want {
				t.Errorf("error:\n%v\nwant:\n%s", err, want)
			}
			for file := range readAllFiles(t, f.config.Dir) {
				if strings.HasPrefix(file, ".tmp") {
					t.Errorf("temporary file %s was not removed", file)
				}
			}
			f.env = newFixture(t).env
			f.ensure(t)
		})
	}
}

func TestEnsureConcurrently(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "pki")
	bundles := make([]*Bundle, 8)
	var running sync.WaitGroup
	for n := range bundles {
		running.Go(func() {
			var err error
			if bundles[n], err = Ensure(t.Context(), Config{Dir: dir}); err != nil { // uses the real clock and host name
				t.Error(err)
			}
		})
	}
	running.Wait()
	for _, bundle := range bundles[1:] {
		if bundle == nil || bundles[0] == nil {
			continue
		}
		if diff := cmp.Diff(pems(bundles[0]), pems(bundle)); diff != "" {
			t.Errorf("concurrent callers got different certificates: %s", diff)
		}
	}
}

func TestWriteKubeconfig(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.config.Clock = nil
	bundle, err := Ensure(t.Context(), f.config)
	require.NoError(t, err)
	serving, err := tls.X509KeyPair(bundle.Serving.CertPEM, bundle.Serving.KeyPEM)
	require.NoError(t, err)
	clients := x509.NewCertPool()
	clients.AddCert(bundle.CA.Certificate)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		subject := r.TLS.PeerCertificates[0].Subject
		_, _ = fmt.Fprint(w, subject.CommonName, subject.Organization)
	}))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{serving}, ClientCAs: clients, ClientAuth: tls.RequireAndVerifyClientCert, MinVersion: tls.VersionTLS12}
	server.StartTLS()
	defer server.Close()

	path := filepath.Join(t.TempDir(), "admin.kubeconfig")
	require.NoError(t, os.WriteFile(path, []byte("old"), 0o644))
	// The kubeconfig's leftover temporary file contains the key and must be removed. Other temporary files must stay.
	left, other := filepath.Join(filepath.Dir(path), ".tmp-admin.kubeconfig-1"), filepath.Join(filepath.Dir(path), ".tmp-1")
	require.NoError(t, os.WriteFile(left, nil, 0o600))
	require.NoError(t, os.WriteFile(other, nil, 0o600))
	require.NoError(t, bundle.WriteKubeconfig(path, server.URL))
	if _, err := os.Stat(left); err == nil {
		t.Error("the leftover temporary kubeconfig was not removed")
	}
	if _, err := os.Stat(other); err != nil {
		t.Errorf("an unrelated temporary file was removed: %v", err)
	}
	info, err := os.Stat(path)
	require.NoError(t, err)
	if info.Mode().Perm() != 0o600 {
		t.Errorf("got mode %s, want 0600", info.Mode())
	}
	// An unchanged kubeconfig is not rewritten, so a full disk does not cause a failure.
	require.NoError(t, bundle.WriteKubeconfig(path, server.URL))
	if again, err := os.Stat(path); err != nil || !os.SameFile(info, again) {
		t.Errorf("the unchanged kubeconfig was rewritten: %v", err)
	}
	// A real client can authenticate with the kubeconfig.
	config, err := clientcmd.BuildConfigFromFlags("", path)
	require.NoError(t, err)
	transport, err := tlsTransport(config.CAData, config.CertData, config.KeyData)
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, config.Host, nil)
	require.NoError(t, err)
	response, err := (&http.Client{Transport: transport}).Do(request)
	require.NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	if got, want := string(body), "kubernetes-admin[system:masters]"; got != want {
		t.Errorf("the server saw %s, want %s", got, want)
	}
	raw, err := clientcmd.LoadFromFile(path)
	require.NoError(t, err)
	if !strings.HasPrefix(raw.CurrentContext, "pinnace-127-0-0-1-") || raw.Clusters["pinnace"] == nil || raw.AuthInfos["kubernetes-admin"] == nil || raw.Contexts["pinnace"] == nil {
		t.Errorf("got kubeconfig %+v, want the pinnace cluster and contexts and the admin user", raw)
	}
}

func tlsTransport(ca, cert, key []byte) (*http.Transport, error) {
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	return &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12}}, nil
}

func TestWriteKubeconfigErrors(t *testing.T) {
	t.Parallel()
	bundle := newFixture(t).ensure(t)
	path := filepath.Join(t.TempDir(), "missing", "admin.kubeconfig")
	for serverURL, want := range map[string]string{
		"https://localhost:7443": path + " cannot be written: no such file or directory",
		"http://localhost:7443":  `kubeconfig ` + path + `: server "http://localhost:7443": not an https URL`,
		"https://":               `kubeconfig ` + path + `: server "https://": not an https URL`,
		"https://a:x":            `kubeconfig ` + path + `: server "https://a:x": invalid port ":x" after host`,
	} {
		if err := bundle.WriteKubeconfig(path, serverURL); err == nil || err.Error() != want {
			t.Errorf("error: %v, want %s", err, want)
		}
	}
}

func TestEnsureWaitsForLock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testEnsureWaitsForLock)
}

func testEnsureWaitsForLock(t *testing.T) {
	f := newFixture(t)
	f.ensure(t)
	store, err := openStore(t.Context(), f.config.Dir, f.env)
	require.NoError(t, err)
	begun := time.Now()
	time.AfterFunc(100*time.Millisecond, func() { _ = store.close() })
	f.ensure(t)
	if took := time.Since(begun); took < 100*time.Millisecond {
		t.Errorf("returned after %s, before the lock was released", took)
	}
}

func TestEnsureLockTimeout(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testEnsureLockTimeout)
}

func testEnsureLockTimeout(t *testing.T) {
	f := newFixture(t)
	store, err := openStore(t.Context(), f.config.Dir, f.env)
	require.NoError(t, err)
	defer func() { _ = store.close() }()

	var logged []string
	logger := funcr.New(func(_, args string) { logged = append(logged, args) }, funcr.Options{})
	f.env.lockTimeout = time.Second + 200*time.Millisecond
	_, err = ensure(klog.NewContext(t.Context(), logger), f.config, f.env)
	want := f.path("LOCK") + " is still locked by another process after 1.2s: stop that process, or use another directory"
	if err == nil || err.Error() != want {
		t.Errorf("error:\n%v\nwant:\n%s", err, want)
	}
	if len(logged) != 1 || !strings.Contains(logged[0], "Waiting for another process") || !strings.Contains(logged[0], f.path("LOCK")) {
		t.Errorf("logged %q, want one line that names the lock", logged)
	}

	ctx, cancel := context.WithCancelCause(t.Context())
	time.AfterFunc(50*time.Millisecond, func() { cancel(errBroken) })
	_, err = ensure(ctx, f.config, f.env)
	if want := "waiting for " + f.path("LOCK") + ": " + errBroken.Error(); err == nil || err.Error() != want {
		t.Errorf("error:\n%v\nwant:\n%s", err, want)
	}
}

func TestEnsureLogsExposedKeys(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.ensure(t)
	require.NoError(t, errors.Join(os.Chmod(f.path("ca.key"), 0o640), os.Chmod(f.path("admin.key"), 0o604)))
	var logged []string
	ctx := klog.NewContext(t.Context(), funcr.New(func(_, args string) { logged = append(logged, args) }, funcr.Options{}))
	for range 2 { // only the first run logs
		_, err := ensure(ctx, f.config, f.env)
		require.NoError(t, err)
	}
	want := `"files"=["` + f.path("ca.key") + `" "` + f.path("admin.key") + `"]`
	if len(logged) != 1 || !strings.Contains(logged[0], want) {
		t.Errorf("logged %q, want one line with %s", logged, want)
	}
}
