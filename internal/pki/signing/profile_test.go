// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"cmp"
	"crypto/x509"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const upn = "otherName:1.3.6.1.4.1.311.20.2.3;UTF8:ann@example.com"

func usageList(text string) []certificatesv1.KeyUsage {
	var usages []certificatesv1.KeyUsage
	for usage := range strings.SplitSeq(text, ", ") {
		usages = append(usages, certificatesv1.KeyUsage(usage))
	}
	return usages
}

func customSigner(t *testing.T, fields string) *signing.Signers {
	t.Helper()
	return newSigners(t, "authorities: [{name: devices}]\nsigners: [{signerName: example.com/robots, authority: devices, "+fields+"}]", signing.Options{})
}

func opensslCSR(t *testing.T, subject, sans string) *certificatesv1.CertificateSigningRequest {
	t.Helper()
	dir := t.TempDir()
	write(t, dir, "key", keyPEM(t, keys["ECDSA P-256"]()))
	if sans != "" {
		sans = " -addext subjectAltName=" + sans
	}
	openssl(t, dir, "req -new -utf8 -key key -out csr -subj "+subject+sans)
	csr := request{}.csr(t)
	var err error
	csr.Spec.Request, err = os.ReadFile(filepath.Join(dir, "csr"))
	require.NoError(t, err)
	return csr
}

// checkRefusal expects a refusal whose message contains the want string. If that string is empty, it expects no error. It reports
// whether a certificate was issued.
func checkRefusal(t *testing.T, err error, want string) bool {
	t.Helper()
	if want == "" {
		require.NoError(t, err)
	} else if refusal, ok := errors.AsType[*signing.Refusal](err); !ok || !strings.Contains(refusal.Message, want) {
		t.Errorf("got error %v, want a refusal with %q", err, want)
	}
	return want == ""
}

func sanExtension(certificate *x509.Certificate) string {
	for _, e := range certificate.Extensions {
		if e.Id.String() == "2.5.29.17" {
			return string(e.Value)
		}
	}
	return ""
}

func TestNames(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		signer, subject, sans string
		wantSubject, wantSANs string // if empty, the requested values are expected
		seen, refusal         string // the seen field is a CEL rule that must evaluate to true
	}{
		"RDN order":        {subject: "/CN=kiosk7/OU=East/O=Acme/C=DE"},
		"repeated RDNs":    {subject: "/OU=b/OU=a/CN=Zoë"},
		"multi-valued RDN": {subject: "/O=Acme/CN=kiosk7+OU=East"},
		"no CN":            {subject: "/O=Acme"},
		"only SANs":        {subject: "/", sans: "URI:urn:uuid:1,IP:::1,DNS:xn--bcher-kva.example,DNS:my_host"},
		"dropped":          {subject: "/DC=example/CN=a+UID=u1", sans: "DNS:a," + upn, wantSubject: "/CN=a", wantSANs: "DNS:a", seen: "csr.subject.dn == 'CN=a' && csr.extraSANs == {}"},
		"two serials":      {subject: "/serialNumber=1/CN=a/serialNumber=2", wantSubject: "/CN=a/serialNumber=2"},
		"allowed UID":      {signer: "extraSubjectAttributes: [dc, 0.9.2342.19200300.100.1.1],", subject: "/DC=example/UID=u1", seen: "csr.subject.attributes == {'DC': ['example'], 'UID': ['u1']}"},
		"allowed CNs":      {signer: "extraSubjectAttributes: [CN],", subject: "/CN=Users/CN=a", seen: "csr.subject.attributes.CN == ['Users', 'a'] && csr.subject.commonName == 'a'"},
		"allowed email":    {signer: "extraSubjectAttributes: [emailAddress],", subject: "/emailAddress=a@b.example", wantSANs: "email:a@b.example", seen: "csr.emailAddresses == ['a@b.example']"},
		"allowed SANs":     {signer: "extraSANTypes: [UPN, registeredID],", subject: "/O=Acme", sans: "critical,RID:1.2.3," + upn, seen: "csr.extraSANs == {'UPN': ['ann@example.com'], 'registeredID': ['1.2.3']}"},
		"only OU left":     {subject: "/DC=example/OU=people/UID=u1001", refusal: "do not allow DC=example, UID=u1001"},
		"nothing left":     {subject: "/DC=example/UID=u1001", refusal: "neither a CN nor a SAN"},
		"only SAN dropped": {subject: "/O=Acme", sans: upn, refusal: "neither a CN nor a SAN"},
		"no name":          {subject: "/", refusal: "neither a subject nor a SAN"},
		"only a UPN":       {signer: "extraSANTypes: [UPN],", subject: "/", sans: upn, refusal: "needs a DNS, IP, URI or email SAN"},
		"two CNs":          {subject: "/O=Acme/CN=Users/CN=kiosk7", refusal: "more than one CN"},
		"critical UPN":     {subject: "/CN=a", sans: "critical,DNS:a," + upn, refusal: "UPN:ann@example.com"},
		"the CA's subject": {subject: "/CN=Devices-CA", refusal: "that of a CA"},
		"long label":       {subject: "/CN=a", sans: "DNS:" + strings.Repeat("a", 70) + ".example", refusal: "1 to 63 bytes"},
		"long name":        {subject: "/CN=a", sans: "DNS:" + strings.Repeat("a.", 127) + "a", refusal: "253 bytes"},
		"relative URI":     {subject: "/CN=a", sans: "URI:a/b", refusal: "absolute URI"},
		"email without @":  {subject: "/CN=a", sans: "email:ann", refusal: "user@example.com"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			policy := `[{name: seen, expression: "` + cmp.Or(tt.seen, "true") + `"}]`
			s, csr := customSigner(t, tt.signer+" rules: "+policy+", approval: "+policy), opensslCSR(t, tt.subject, tt.sans)
			if matches, err := s.Find(csr.Spec.SignerName).Approvals()[0].Matches(csr); !matches {
				t.Errorf("the auto-approval rule does not match the CSR: %v", err)
			}
			chain, err := sign(s, csr)
			if !checkRefusal(t, err, tt.refusal) {
				return
			}
			want, err := x509.ParseCertificateRequest(der(t, opensslCSR(t, cmp.Or(tt.wantSubject, tt.subject), cmp.Or(tt.wantSANs, tt.sans)).Spec.Request))
			require.NoError(t, err)
			if !slices.Equal(chain[0].RawSubject, want.RawSubject) {
				t.Errorf("subject is %q, want %q", chain[0].RawSubject, want.RawSubject)
			}
			if got, want := sanExtension(chain[0]), sanExtension(&x509.Certificate{Extensions: want.Extensions}); got != want {
				t.Errorf("SANs are %q, want %q", got, want)
			}
		})
	}
}

func TestGrantedUsages(t *testing.T) {
	t.Parallel()
	const (
		signature = x509.KeyUsageDigitalSignature
		tls       = "digital signature, key encipherment, server auth"
	)
	server := []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	for name, tt := range map[string]struct {
		signer, usages, key string
		want                x509.KeyUsage
		wantExtended        []x509.ExtKeyUsage
		refusal             string
	}{
		"no purpose":                   {signer: "usages: [digital signature, server auth]", usages: "digital signature", refusal: "needs an extended key usage"},
		"signer without purposes":      {signer: "usages: [digital signature]", usages: "digital signature", refusal: "needs an extended key usage"},
		"signer for any purpose":       {signer: "usages: [digital signature, any]", usages: "digital signature", want: signature},
		"rule against any purpose":     {signer: `usages: [signing, any], rules: [{name: a, expression: "!('any' in spec.usages)"}]`, usages: "signing", refusal: `rule "a"`},
		"no key usage":                 {usages: "server auth", want: signature, wantExtended: server},
		"RSA":                          {usages: tls, key: "RSA 2048", want: signature | x509.KeyUsageKeyEncipherment, wantExtended: server},
		"ECDSA":                        {usages: tls, want: signature, wantExtended: server},
		"Ed25519":                      {usages: tls, key: "Ed25519", want: signature, wantExtended: server},
		"no applicable key usage":      {signer: "usages: [key encipherment, server auth]", usages: "key encipherment, server auth", refusal: "no key usage that applies"},
		"purpose without a key usage":  {usages: "key encipherment, server auth, client auth", key: "RSA 2048", refusal: "reject the certificate for clientAuth"},
		"rules see inherited purposes": {signer: `certificateAuthorities: true, rules: [{name: a, expression: "!('server auth' in spec.usages)"}]`, usages: "cert sign", refusal: `rule "a"`},
		"rules see granted usages":     {signer: `rules: [{name: a, expression: "csr.usages == ['digital signature', 'server auth']"}]`, usages: "key encipherment, server auth", want: signature, wantExtended: server},
		"CA without purposes":          {signer: "certificateAuthorities: true, usages: [cert sign, signing]", usages: "cert sign, signing", want: x509.KeyUsageCertSign},
		"CA inherits purposes":         {signer: "certificateAuthorities: true, usages: [cert sign, server auth]", usages: "cert sign", want: x509.KeyUsageCertSign, wantExtended: server},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := request{key: tt.key, usages: usageList(tt.usages)}
			r.extensions = append(r.extensions, basicConstraints(t, strings.Contains(tt.usages, "cert sign")))
			chain, err := sign(customSigner(t, tt.signer), r.csr(t))
			if !checkRefusal(t, err, tt.refusal) {
				return
			}
			if c := chain[0]; c.KeyUsage != tt.want || !slices.Equal(c.ExtKeyUsage, tt.wantExtended) || len(c.SubjectKeyId) == 0 {
				t.Errorf("got usages %b %v and key identifier %x, want %b %v and an identifier", c.KeyUsage, c.ExtKeyUsage, c.SubjectKeyId, tt.want, tt.wantExtended)
			}
		})
	}
}

func TestOmittedExpirationDoesNotPassAnUpperBound(t *testing.T) {
	t.Parallel()
	for comparison, want := range map[string]bool{
		"<= 3600": false, "<= 7200": true, "== 0": true, "> 0": false,
		"== 0 || spec.expirationSeconds <= 3600": true, ">= 0 && spec.expirationSeconds <= 3600": false, "% 3600 == 0 && spec.expirationSeconds <= 3600": false,
	} {
		policy := "[{name: a, expression: spec.expirationSeconds " + comparison + "}]"
		signer := customSigner(t, "maxDuration: 2h, rules: "+policy+", approval: "+policy).Find("example.com/robots")
		approved, err := signer.Approvals()[0].Matches(request{}.csr(t))
		require.NoError(t, err)
		if _, err := signer.Sign(request{}.csr(t)); approved != want || (err == nil) != want {
			t.Errorf("%s: approved is %t and signing returned %v, want %t", comparison, approved, err, want)
		}
	}
}

func TestRulesSeeCopiedExtensions(t *testing.T) {
	t.Parallel()
	var r request
	r.extensions = append(r.extensions, extension(false, 1, 2, 3), extension(false, 1, 2, 4))
	_, err := sign(customSigner(t, `extensions: [1.2.3], rules: [{name: a, expression: "csr.extensionValues == {'1.2.3': '0500'}"}]`), r.csr(t))
	require.NoError(t, err)
}
