// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"bytes"
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/klog/v2"
	testclock "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func openssl(t *testing.T, dir, args string) {
	t.Helper()
	program, err := exec.LookPath("openssl")
	if err != nil {
		t.Skip("install openssl to run this test")
	}
	cmd := exec.CommandContext(t.Context(), program, strings.Fields(args)...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("openssl %s: %v\n%s", args, err, out)
	}
}

func write(t testing.TB, dir, name string, content []byte) {
	t.Helper()
	require.NoError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
}

func certPEM(certificates ...*x509.Certificate) []byte {
	var out []byte
	for _, certificate := range certificates {
		out = append(out, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw})...)
	}
	return out
}

// OpenSSL must accept the certificates for every combination of CA and leaf key type.
func TestGeneratedCAs(t *testing.T) {
	t.Parallel()
	require.Long(t)
	for _, algorithm := range []string{
		"RSA, keySize: 2048", "RSA", "ECDSA", "ECDSA, keySize: 384", "ECDSA, keySize: 521", "Ed25519",
	} {
		t.Run(algorithm, func(t *testing.T) {
			t.Parallel()
			s := newSigners(t, "authorities: [{name: devices, keyAlgorithm: "+algorithm+"}]\nsigners: [{signerName: example.com/*, authority: devices}]", signing.Options{})
			dir := t.TempDir()
			write(t, dir, "ca.crt", certPEM(s.Authorities()[0].Certificate))
			for _, key := range []string{"RSA 2048", "ECDSA P-256", "ECDSA P-384", "ECDSA P-521", "Ed25519"} {
				request := request{
					key: key, subject: pkix.Name{CommonName: "a", Organization: []string{"b"}}, dnsNames: []string{"a.example"}, ips: []string{"192.0.2.1"},
					usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageClientAuth, certificatesv1.UsageServerAuth},
				}
				chain, err := s.Find("example.com/robots").Sign(request.csr(t))
				require.NoError(t, err)
				write(t, dir, "leaf.crt", chain)
				openssl(t, dir, "verify -x509_strict -purpose sslclient -CAfile ca.crt leaf.crt")
				openssl(t, dir, "verify -x509_strict -purpose sslserver -verify_hostname a.example -CAfile ca.crt leaf.crt")
				openssl(t, dir, "verify -x509_strict -purpose sslserver -verify_ip 192.0.2.1 -CAfile ca.crt leaf.crt")
			}
		})
	}
}

// This test covers every key format that OpenSSL writes. The chain has two intermediate CAs, and is tested with and without the
// root.
func TestCAFromFiles(t *testing.T) {
	t.Parallel()
	for name, generate := range map[string]string{
		"RSA in PKCS #1 form":        "genrsa -traditional -out issuing.key 2048",
		"RSA in PKCS #8 form":        "genrsa -out issuing.key 2048",
		"ECDSA in SEC 1 form":        "ecparam -name secp384r1 -genkey -noout -out issuing.key",
		"ECDSA after its parameters": "ecparam -name prime256v1 -genkey -out issuing.key",
		"ECDSA in PKCS #8 form":      "genpkey -algorithm ec -pkeyopt ec_paramgen_curve:P-521 -out issuing.key",
		"Ed25519 in PKCS #8 form":    "genpkey -algorithm ed25519 -out issuing.key",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			openssl(t, dir, "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=root -keyout root.key -out root.crt")
			write(t, dir, "ca.ext", []byte("basicConstraints=critical,CA:TRUE\nkeyUsage=critical,keyCertSign\nsubjectKeyIdentifier=hash\nauthorityKeyIdentifier=keyid"))
			openssl(t, dir, "req -newkey rsa:2048 -nodes -subj /CN=middle -keyout middle.key -out middle.csr")
			openssl(t, dir, "x509 -req -in middle.csr -CA root.crt -CAkey root.key -CAcreateserial -extfile ca.ext -out middle.crt")
			openssl(t, dir, generate)
			openssl(t, dir, "req -new -key issuing.key -subj /CN=issuing -out issuing.csr")
			openssl(t, dir, "x509 -req -in issuing.csr -CA middle.crt -CAkey middle.key -CAcreateserial -extfile ca.ext -out issuing.crt")
			for _, names := range [][]string{{"issuing.crt", "middle.crt"}, {"issuing.crt", "middle.crt", "root.crt"}} {
				var content []byte
				for _, name := range names {
					certificate, err := os.ReadFile(filepath.Join(dir, name))
					require.NoError(t, err)
					content = append(content, certificate...)
				}
				write(t, dir, "chain.crt", content)
				s := newSigners(t, strings.ReplaceAll(`
authorities: [{name: corporate, certificateFile: DIR/chain.crt, keyFile: DIR/issuing.key}]
signers: [{signerName: example.com/robots, authority: corporate}]`, "DIR", dir), signing.Options{})
				issued, err := s.Find("example.com/robots").Sign(request{}.csr(t))
				require.NoError(t, err)
				certificates, err := parse(issued)
				require.NoError(t, err)
				if len(certificates) != 3 || certificates[1].Subject.CommonName != "issuing" || certificates[2].Subject.CommonName != "middle" {
					t.Errorf("%d certificates were issued, want the leaf and both intermediates:\n%s", len(certificates), issued)
				}
				write(t, dir, "leaf.crt", issued)
				openssl(t, dir, "verify -purpose sslclient -CAfile root.crt -untrusted leaf.crt leaf.crt")
			}
		})
	}
}

// The intermediate CA is appended to issued certificates, even for kubernetes.io signers. kube-controller-manager does not append
// it, so its clients need the intermediate in their own configuration.
func TestIntermediateIsAppended(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	root := makeCA(t, nil, "ECDSA P-256", func(*x509.Certificate) {})
	issuing := makeCA(t, &root, "ECDSA P-384", func(*x509.Certificate) {})
	write(t, dir, "ca.crt", issuing.CertPEM)
	write(t, dir, "ca.key", issuing.KeyPEM)
	s := newSigners(t, strings.ReplaceAll(`
authorities: [{name: corporate, certificateFile: DIR/ca.crt, keyFile: DIR/ca.key}]
signers: [{signerName: kubernetes.io/kube-apiserver-client, authority: corporate}]`, "DIR", dir), signing.Options{})
	certificates, err := sign(s, request{signerName: apiServerClient}.csr(t))
	require.NoError(t, err)
	if len(certificates) != 2 || !certificates[1].Equal(issuing.Certificate) {
		t.Errorf("%d certificates were issued, want two", len(certificates))
	}
}

// makeCA creates a CA whose private key is keys[key]. The CA is self-signed if parent is nil.
func makeCA(t testing.TB, parent *servercerts.KeyPair, key string, change func(*x509.Certificate)) servercerts.KeyPair {
	t.Helper()
	signer := keys[key]()
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "ca with " + key}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(year),
		BasicConstraintsValid: true, IsCA: true, KeyUsage: x509.KeyUsageCertSign,
	}
	change(template)
	if parent == nil {
		parent = &servercerts.KeyPair{Certificate: template, Key: signer}
	}
	raw, err := x509.CreateCertificate(rand.Reader, template, parent.Certificate, signer.Public(), parent.Key)
	require.NoError(t, err)
	certificate, err := x509.ParseCertificate(raw)
	require.NoError(t, err)
	return servercerts.KeyPair{Certificate: certificate, Key: signer, CertPEM: certPEM(certificate), KeyPEM: keyPEM(t, signer)}
}

func keyPEM(t testing.TB, key crypto.Signer) []byte {
	t.Helper()
	raw, err := x509.MarshalPKCS8PrivateKey(key)
	require.NoError(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: raw})
}

func TestAuthorityFileErrors(t *testing.T) {
	t.Parallel()
	same := func(*x509.Certificate) {}
	good := makeCA(t, nil, "ECDSA P-256", same)
	other := makeCA(t, nil, "ECDSA P-384", same)
	noCA := makeCA(t, nil, "ECDSA P-256", func(c *x509.Certificate) { c.IsCA = false })
	noSigning := makeCA(t, nil, "ECDSA P-256", func(c *x509.Certificate) { c.KeyUsage = x509.KeyUsageCRLSign })
	weak := makeCA(t, nil, "RSA 1024", same)
	narrow := makeCA(t, nil, "ECDSA P-384", func(c *x509.Certificate) { c.MaxPathLenZero = true })
	below := makeCA(t, &narrow, "ECDSA P-256", same)
	ofDirectory := makeCA(t, nil, "ECDSA P-256", func(c *x509.Certificate) { c.ExtraExtensions = []pkix.Extension{directoryConstraint(t)} })
	for name, tt := range map[string]struct {
		cert, key []byte
		want      string
	}{
		"no files":                          {nil, nil, `[authorities[0].certificateFile: Invalid value: "DIR/ca.crt": cannot read file: no such file or directory, authorities[0].keyFile: Invalid value: "DIR/ca.key": cannot read file: no such file or directory]`},
		"no certificate":                    {[]byte("x"), good.KeyPEM, `authorities[0].certificateFile: Invalid value: "DIR/ca.crt": no PEM certificate found`},
		"key in the certificate file":       {append(bytes.Clone(good.CertPEM), good.KeyPEM...), good.KeyPEM, ""},
		"truncated certificate":             {pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: good.Certificate.Raw[:99]}), good.KeyPEM, `authorities[0].certificateFile: Invalid value: "DIR/ca.crt": line 1: invalid certificate: x509: malformed certificate`},
		"no key":                            {good.CertPEM, good.CertPEM, `authorities[0].keyFile: Invalid value: "DIR/ca.key": no PEM private key found`},
		"mismatched key":                    {good.CertPEM, other.KeyPEM, `authorities[0].certificateFile: Invalid value: "DIR/ca.crt": private key does not match any certificate`},
		"not a CA":                          {noCA.CertPEM, noCA.KeyPEM, `authorities[0].certificateFile: Invalid value: "DIR/ca.crt": "CN=ca with ECDSA P-256" is not a CA certificate: it needs CA:TRUE and the keyCertSign usage`},
		"no keyCertSign usage":              {noSigning.CertPEM, noSigning.KeyPEM, `authorities[0].certificateFile: Invalid value: "DIR/ca.crt": "CN=ca with ECDSA P-256" is not a CA certificate: it needs CA:TRUE and the keyCertSign usage`},
		"a weak key":                        {weak.CertPEM, weak.KeyPEM, `authorities[0].certificateFile: Invalid value: "DIR/ca.crt": the CA key is RSA with 1024 bits, but must be one of: RSA with 2048 to 8192 bits, ECDSA with 256 to 521 bits, Ed25519`},
		"unrelated certificate":             {append(bytes.Clone(good.CertPEM), other.CertPEM...), good.KeyPEM, `authorities[0].certificateFile: Invalid value: "DIR/ca.crt": "CN=ca with ECDSA P-384" is not a valid issuer of "CN=ca with ECDSA P-256"; add the missing intermediate or remove the unrelated certificate: x509: `},
		"too long a chain":                  {append(bytes.Clone(below.CertPEM), narrow.CertPEM...), below.KeyPEM, `authorities[0].certificateFile: Invalid value: "DIR/ca.crt": "CN=ca with ECDSA P-384" has a path length limit of 0, but the chain needs 1`},
		"path length 0":                     {narrow.CertPEM, narrow.KeyPEM, `signers[0].certificateAuthorities: Forbidden: the path length limit of CA "x" allows no subordinate CAs`},
		"critical directoryName constraint": {ofDirectory.CertPEM, ofDirectory.KeyPEM, `authorities[0].certificateFile: Invalid value: "DIR/ca.crt": "CN=ca with ECDSA P-256" has critical extensions that Go does not support ([2.5.29.30]), so clients would reject its certificates`},
		"valid":                             {good.CertPEM, good.KeyPEM, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			if tt.cert != nil {
				write(t, dir, "ca.crt", tt.cert)
				write(t, dir, "ca.key", tt.key)
			}
			config := signers.Default()
			config.Signers = []signers.Signer{{SignerName: "example.com/ca", Authority: "x", CertificateAuthorities: true}}
			config.Authorities = []signers.Authority{{Name: "x", CertificateFile: dir + "/ca.crt", KeyFile: dir + "/ca.key"}}
			_, err := signing.New(t.Context(), config, signing.Options{})
			if got := strings.ReplaceAll(fmt.Sprint(err), dir, "DIR"); (err == nil) != (tt.want == "") || (err != nil && !strings.HasPrefix(got, tt.want)) {
				t.Errorf("error:\n%s\nwant one that begins with:\n%s", got, tt.want)
			}
		})
	}
}

// directoryConstraint returns a name constraint that permits only subjects with O=a (RFC 5280, 4.2.1.10). Go does not
// check it.
func directoryConstraint(t *testing.T) pkix.Extension {
	t.Helper()
	content, err := asn1.Marshal(pkix.Name{Organization: []string{"a"}}.ToRDNSequence())
	require.NoError(t, err)
	// Wrap the name in directoryName, GeneralSubtree, permittedSubtrees and NameConstraints.
	for _, tag := range []byte{0xa4, 0x30, 0xa0, 0x30} {
		content = append([]byte{tag, byte(len(content))}, content...)
	}
	return pkix.Extension{Id: asn1.ObjectIdentifier{2, 5, 29, 30}, Critical: true, Value: content}
}

func TestGeneratedCAIsReused(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "authorities")
	const config = "authorities: [{name: devices, keyAlgorithm: Ed25519}]\nsigners: [{signerName: example.com/*, authority: devices}]"
	first := newSigners(t, config, signing.Options{Dir: dir}).Authorities()
	second := newSigners(t, config, signing.Options{Dir: dir}).Authorities()
	if len(first) != 1 || len(second) != 1 || !first[0].Certificate.Equal(second[0].Certificate) || first[0].Name != "devices" {
		t.Errorf("the CA changed after a restart: %v, %v", first, second)
	}
	if subject := first[0].Certificate.Subject.String(); subject != "CN=devices-ca" {
		t.Errorf("the subject is %s, want CN=devices-ca", subject)
	}
	for name, want := range map[string]os.FileMode{"": 0o700, "devices": 0o700, "devices/ca.key": 0o600, "devices/ca.crt": 0o644} {
		info, err := os.Stat(filepath.Join(dir, name))
		require.NoError(t, err)
		if info.Mode().Perm() != want {
			t.Errorf("%s has mode %o, want %o", name, info.Mode().Perm(), want)
		}
	}

	changed := signers.Default()
	changed.Authorities = []signers.Authority{{Name: "devices", KeyAlgorithm: signers.ECDSA}}
	_, err := signing.New(t.Context(), changed, signing.Options{Dir: dir, Own: ownCA(t)})
	want := `authorities[0].keyAlgorithm: Invalid value: "ECDSA": the key in DIR/devices is Ed25519 with 256 bits, not ECDSA with 256 bits: ` +
		`set keyAlgorithm and keySize to match, or remove ca.crt and ca.key to generate a new CA, which clients must then trust`
	if got := strings.ReplaceAll(fmt.Sprint(err), dir, "DIR"); got != want {
		t.Errorf("error:\n%s\nwant:\n%s", got, want)
	}

	// If ca.crt is removed, it is reissued for the same key, so clients that trust the old ca.crt accept new certificates.
	require.NoError(t, os.Remove(filepath.Join(dir, "devices", "ca.crt")))
	issued, err := sign(newSigners(t, config, signing.Options{Dir: dir}), request{}.csr(t))
	require.NoError(t, err)
	if err := issued[0].CheckSignatureFrom(first[0].Certificate); err != nil {
		t.Errorf("the renewed CA has a different key: %v", err)
	}
}

func TestGeneratedCAErrors(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		change func(folder string) error
		want   string
	}{
		"no directory":          {nil, "authorities[0].certificateFile: Required value: this server has no data directory for a generated CA"},
		"a damaged key":         {func(folder string) error { return os.WriteFile(folder+"/ca.key", []byte("x"), 0o600) }, `authorities[0].name: Invalid value: "devices": DIR/devices/ca.key is invalid: `},
		"a key too weak":        {func(folder string) error { return os.WriteFile(folder+"/ca.key", keyPEM(t, keys["RSA 1024"]()), 0o600) }, `authorities[0].keyAlgorithm: Invalid value: "ECDSA": the key in DIR/devices is RSA with 1024 bits`},
		"ca.key is a directory": {func(folder string) error { return os.Mkdir(folder+"/ca.key", 0o700) }, `authorities[0].name: Invalid value: "devices": DIR/devices/ca.key is not a regular file`},
		"valid":                 {func(string) error { return nil }, "<nil>"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			folder := filepath.Join(dir, "devices")
			require.NoError(t, os.Mkdir(folder, 0o700))
			options := signing.Options{Dir: dir, Own: ownCA(t)}
			if tt.change == nil {
				options.Dir = ""
			} else {
				require.NoError(t, tt.change(folder))
			}
			config := signers.Default()
			config.Authorities = []signers.Authority{{Name: "devices"}}
			_, err := signing.New(t.Context(), config, options)
			if got := strings.ReplaceAll(fmt.Sprint(err), dir, "DIR"); !strings.HasPrefix(got, tt.want) {
				t.Errorf("error:\n%s\nwant:\n%s", got, tt.want)
			}
		})
	}
}

func TestInvalidConfigurationGeneratesNoCA(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "authorities")
	config := signers.Default()
	config.Authorities = []signers.Authority{{Name: "devices"}}
	config.Signers[0].Authority = "device"
	if _, err := signing.New(t.Context(), config, signing.Options{Dir: dir, Own: ownCA(t)}); err == nil {
		t.Error("a signer with an unknown authority was accepted")
	}
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("%s was created: %v", dir, err)
	}
}

// A CA's approaching expiry is logged. Shortly before the CA expires, signing fails with a temporary error.
func TestExpiringAuthority(t *testing.T) {
	t.Parallel()
	own := ownCA(t)
	end := own.Certificate.NotAfter
	const month = 30 * 24 * time.Hour
	for name, tt := range map[string]struct {
		now        time.Time
		log, error string
	}{
		"years left":  {time.Now(), "", ""},
		"months left": {end.Add(-3 * month), "CA certificate expires soon", ""},
		"less than minDuration left": {end.Add(-month + time.Minute), "CA certificate expires soon",
			`CA "pinnace" cannot sign for 720h0m0s, the minDuration of signer "example.com/*": its chain expires at END; renew it`},
		"expired": {end, "CA cannot sign", `CA "pinnace" cannot sign: certificate "CN=pinnace-ca" expired at END; renew it`},
		"the clock is wrong": {own.Certificate.NotBefore.Add(-time.Second), "CA cannot sign",
			`CA "pinnace" cannot sign: certificate "CN=pinnace-ca" is not valid before BEGIN`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var logged []string
			ctx := klog.NewContext(t.Context(), funcr.New(func(_, args string) { logged = append(logged, args) }, funcr.Options{}))
			config := signers.Default()
			config.Signers = []signers.Signer{{SignerName: "example.com/*", Authority: keyring.OwnAuthority, MinDuration: &signers.Duration{Duration: month}}}
			s, err := signing.New(ctx, config, signing.Options{Own: own, Clock: testclock.NewFakePassiveClock(tt.now)})
			require.NoError(t, err)
			if all := strings.Join(logged, "\n"); !strings.Contains(all, tt.log) || (tt.log == "") != (all == "") {
				t.Errorf("the log has:\n%s\nwant: %s", all, tt.log)
			}
			got := ""
			certificates, err := sign(s, request{}.csr(t))
			if err != nil {
				got = err.Error()
				if refusal := (*signing.Refusal)(nil); errors.As(err, &refusal) {
					t.Error("got a permanent refusal, want a temporary error")
				}
			} else if certificates[0].NotAfter.After(end) {
				t.Errorf("the certificate expires at %s, want no later than the CA at %s", certificates[0].NotAfter, end)
			}
			want := strings.NewReplacer("END", end.Format(time.RFC3339), "BEGIN", own.Certificate.NotBefore.Format(time.RFC3339)).Replace(tt.error)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// A CSR that violates the CA's constraints is refused, because clients would reject the certificate.
func TestConstrainedCA(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	ca := makeCA(t, nil, "ECDSA P-256", func(c *x509.Certificate) {
		c.PermittedDNSDomainsCritical, c.PermittedDNSDomains = true, []string{"example.com"}
		c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	})
	write(t, dir, "ca.crt", ca.CertPEM)
	write(t, dir, "ca.key", ca.KeyPEM)
	s := newSigners(t, strings.ReplaceAll(`
authorities: [{name: web, certificateFile: DIR/ca.crt, keyFile: DIR/ca.key}]
signers: [{signerName: example.com/*, authority: web}]`, "DIR", dir), signing.Options{})
	server := []certificatesv1.KeyUsage{certificatesv1.UsageServerAuth}
	for name, tt := range map[string]struct {
		request request
		want    string
	}{
		"permitted domain":              {request{usages: server, dnsNames: []string{"a.example.com"}}, ""},
		"other domain":                  {request{usages: server, dnsNames: []string{"a.example.org"}}, `the certificate would not verify under CA "web": x509: `},
		"forbidden usage":               {request{dnsNames: []string{"a.example.com"}}, `the certificate would not verify under CA "web": x509: certificate specifies an incompatible key usage`},
		"permitted and forbidden usage": {request{usages: append([]certificatesv1.KeyUsage{certificatesv1.UsageClientAuth}, server...), dnsNames: []string{"a.example.com"}}, `the certificate would not verify under CA "web": x509: certificate specifies an incompatible key usage`},
	} {
		_, err := sign(s, tt.request.csr(t))
		if refusal := (*signing.Refusal)(nil); (err == nil) != (tt.want == "") || (err != nil && (!errors.As(err, &refusal) || !strings.HasPrefix(refusal.Message, tt.want))) {
			t.Errorf("%s: error: %v, want: %s", name, err, tt.want)
		}
	}
}
