// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"crypto/ed25519"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/hex"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// writeRequest writes NAME.csr. In the extensions map, key n stands for OID 2.5.29.n, and each value is in hexadecimal.
func (s session) writeRequest(name string, template x509.CertificateRequest, extensions map[int]string) {
	s.t.Helper()
	for id, text := range extensions {
		value, err := hex.DecodeString(text)
		require.NoError(s.t, err)
		template.ExtraExtensions = append(template.ExtraExtensions, pkix.Extension{Id: asn1.ObjectIdentifier{2, 5, 29, id}, Value: value})
	}
	_, key, err := ed25519.GenerateKey(nil)
	require.NoError(s.t, err)
	der, err := x509.CreateCertificateRequest(nil, &template, key)
	require.NoError(s.t, err)
	ts.WriteFile(s.t, s.path(name+".csr"), string(der))
}

func (s session) issuerAndUsages(name string) string {
	s.t.Helper()
	chain, err := certfiles.ReadCertificates(s.path(name + ".crt"))
	require.NoError(s.t, err)
	return fmt.Sprint(chain[0].Issuer, chain[0].ExtKeyUsage)
}

func testRequestFile(t *testing.T, s session) {
	const (
		keyUsage      = 15
		altNames      = 17
		extendedUsage = 37

		server    = "06082b06010505070301"
		client    = "06082b06010505070302"
		smartCard = "060a2b060104018237140202"
		// namesWithUPN is a subjectAltName extension with the DNS name n.test and the user principal name n@a.test.
		namesWithUPN = "3022" + "82066e2e74657374" + "a018060a2b060104018237140203a00a0c086e40612e74657374"
		custom       = "--signer=example.org/file"
	)
	for name, test := range map[string]struct {
		extensions            map[int]string
		flags, output, issued string
	}{
		"client": {map[int]string{extendedUsage: "300a" + client}, custom, "^Issued", "CN=domain-ca [clientAuth]"},
		"both":   {map[int]string{extendedUsage: "3014" + server + client}, custom, "^Issued", "CN=domain-ca [serverAuth clientAuth]"},
		"flag":   {map[int]string{extendedUsage: "300a" + client}, custom + " --usage=server-auth", "^Warning: .*: usage client auth\\.", "CN=domain-ca [serverAuth]"},
		"template": {
			map[int]string{extendedUsage: "3014" + server + client, keyUsage: "030206c0"}, "",
			"^Warning: .*: usage (content commitment, usage client auth|client auth, usage content commitment)\\.", "CN=serving-ca [serverAuth]",
		},
		"smart-card": {
			map[int]string{extendedUsage: "3016" + client + smartCard, altNames: namesWithUPN}, custom,
			`^Warning: signer example.org/file left these out of the certificate: name n@a.test \(UPN\)\nWarning: .*usage 1.3.6.1.4.1.311.20.2.2`, "CN=domain-ca [clientAuth]",
		},
	} {
		s.writeRequest(name, x509.CertificateRequest{Subject: pkix.Name{CommonName: "n.test"}, DNSNames: []string{"n.test"}}, test.extensions)
		s.ok(fmt.Sprintf("certificate request @%s --csr=@%[1]s.csr --approve %s", name, test.flags), test.output)
		if got := s.issuerAndUsages(name); got != test.issued {
			t.Errorf("%s: issued %s, want %s", name, got, test.issued)
		}
	}
	s.writeRequest("code", x509.CertificateRequest{Subject: pkix.Name{CommonName: "n"}}, map[int]string{extendedUsage: "300a06082b06010505070303"})
	s.fails("certificate request @code --csr=@code.csr --approve", "code signing.*this signer allows only.*set --usage")

	domain := pkix.AttributeTypeAndValue{Type: asn1.ObjectIdentifier{0, 9, 2342, 19200300, 100, 1, 25}, Value: "corp"}
	s.writeRequest("directory", x509.CertificateRequest{Subject: pkix.Name{ExtraNames: []pkix.AttributeTypeAndValue{domain}}, DNSNames: []string{"n.test"}},
		map[int]string{32: "3008300606042a030405"})
	s.ok("certificate request @directory --csr=@directory.csr --approve", "left these out of the certificate: subject DC=corp, extension 2.5.29.32\n")
}

func testUnusableNames(_ *testing.T, s session) {
	for flags, want := range map[string]string{
		"--common-name=shop.example.test --dns=www.shop.example.test": `Warning: TLS clients will reject the name shop.example.test.*--dns`,
		"--common-name=10.0.0.9 --dns=shop.example.test":              `Warning: TLS clients will reject the name 10.0.0.9.*--ip`,
		"--common-name=Shop.example.test --dns=*.example.test":        "Issued",
		"--common-name=*.example.test --dns=*.example.test":           "Issued",
		"--common-name=10.0.0.9 --ip=10.0.0.9":                        "Issued",
	} {
		s.ok("certificate request @named --approve --new-key "+flags, "^"+want)
	}
	s.writeRequest("address", x509.CertificateRequest{DNSNames: []string{"10.0.0.9"}}, nil)
	s.ok("certificate request @address --csr=@address.csr --approve", "^Warning: the request has the IP address 10.0.0.9 as a DNS name")
}

func testSecondRequest(t *testing.T, s session) {
	const (
		request = "certificate request @id --approve --dns=a.test,b.test "
		both    = "CN=domain-ca [serverAuth clientAuth]"
	)
	s.ok("certificate request @id --approve --dns=a.test --signer=example.org/id --usage=server-auth,client-auth", "^Issued")
	roots := s.read("id-ca.crt")
	for _, flags := range []string{"", "--signer=example.org/id", "--new-key --key-type=rsa-2048"} {
		s.ok(request+flags, "Keeping the usages.*Issued")
		if got := s.issuerAndUsages("id"); got != both || s.read("id-ca.crt") != roots {
			t.Errorf("with %q, issued %s, want %s and the same roots", flags, got, both)
		}
	}

	// The command cannot infer the signer. This user cannot read the IssuedCertificate, and the root certificates identify only
	// the domain of the signer name.
	require.NoError(t, os.Remove(s.path(".id.state")))
	s.newUser("sid", "--group=requesters").fails(strings.Replace(request, "--approve", "", 1), "set --signer")

	s.ok(request+"--signer=pinnace.dev/serving", "Warning: .*id.crt has the usages.*Issued")
	if got, want := s.issuerAndUsages("id"), "CN=serving-ca [serverAuth]"; got != want {
		t.Errorf("issued %s, want %s", got, want)
	}
}
