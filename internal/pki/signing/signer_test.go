// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	testclock "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func extension(critical bool, id ...int) pkix.Extension {
	return pkix.Extension{Id: id, Critical: critical, Value: []byte{5, 0}}
}

func TestPolicies(t *testing.T) {
	t.Parallel()
	require.Long(t)
	masters := pkix.Name{CommonName: "ann", Organization: []string{"developers", "system:masters"}}
	const domain = "rules: [{name: a, expression: \"csr.dnsNames.all(name, name.endsWith('.example.com'))\"}]"
	for name, tt := range map[string]struct {
		signer  string // extra fields of the signer's configuration
		request request
		want    string // refusal prefix; "" if a certificate is issued
	}{
		"defaults":                                  {"", request{}, ""},
		"non-default usage":                         {"", request{usages: []certificatesv1.KeyUsage{certificatesv1.UsageClientAuth, certificatesv1.UsageCodeSigning}}, `usages: the request has "client auth, code signing", but this signer allows only "digital signature, key encipherment, client auth, server auth"`},
		"configured usage":                          {"usages: [code signing]", request{usages: []certificatesv1.KeyUsage{certificatesv1.UsageCodeSigning}}, ""},
		"default usage that is not configured":      {"usages: [code signing]", request{}, `usages: the request has "client auth", but this signer allows only "code signing"`},
		"usage alias":                               {"usages: [digital signature, s/mime]", request{usages: []certificatesv1.KeyUsage{certificatesv1.UsageSigning, certificatesv1.UsageEmailProtection}}, ""},
		"a short RSA key":                           {"", request{key: "RSA 1024"}, "keys: the request's key is RSA with 1024 bits, but this signer allows only RSA with 2048 to 8192 bits, ECDSA with 256 to 521 bits, Ed25519"},
		"a short curve":                             {"", request{key: "ECDSA P-224"}, "keys: the request's key is ECDSA with 224 bits, but this signer allows only RSA with 2048 to 8192 bits, ECDSA with 256 to 521 bits, Ed25519"},
		"allowed curve":                             {"keys: [{algorithm: ECDSA, maxSize: 256}]", request{}, ""},
		"forbidden curve":                           {"keys: [{algorithm: ECDSA, maxSize: 256}]", request{key: "ECDSA P-384"}, "keys: the request's key is ECDSA with 384 bits, but this signer allows only ECDSA with 256 bits"},
		"forbidden algorithm":                       {"keys: [{algorithm: Ed25519}]", request{}, "keys: the request's key is ECDSA with 256 bits, but this signer allows only Ed25519"},
		"allowed algorithm":                         {"keys: [{algorithm: Ed25519}]", request{key: "Ed25519"}, ""},
		"CA:TRUE":                                   {"", request{extensions: []pkix.Extension{basicConstraints(t, true)}}, "certificateAuthorities: the request has CA:TRUE, but this signer does not issue CA certificates"},
		"CA:FALSE":                                  {"", request{extensions: []pkix.Extension{basicConstraints(t, false)}}, ""},
		"malformed basic constraints":               {"", request{extensions: []pkix.Extension{extension(true, 2, 5, 29, 19)}}, "extensions: malformed basic constraints: asn1: "},
		"CA:TRUE without the usage":                 {"certificateAuthorities: true", request{extensions: []pkix.Extension{basicConstraints(t, true)}}, `usages: "cert sign" and CA:TRUE must be requested together`},
		"the usage without CA:TRUE":                 {"certificateAuthorities: true", request{usages: []certificatesv1.KeyUsage{certificatesv1.UsageCertSign}}, `usages: "cert sign" and CA:TRUE must be requested together`},
		"name constraints":                          {"", request{extensions: []pkix.Extension{extension(true, 2, 5, 29, 30)}}, "extensions: the request marks 2.5.29.30 as critical, but this signer does not allow it"},
		"unknown extension, critical":               {"", request{extensions: []pkix.Extension{extension(true, 1, 2, 3)}}, "extensions: the request marks 1.2.3 as critical, but this signer does not allow it"},
		"unknown extension, not critical":           {"", request{extensions: []pkix.Extension{extension(false, 1, 2, 3)}}, ""},
		"unknown extension, critical and allowed":   {"extensions: [1.2.3]", request{extensions: []pkix.Extension{extension(true, 1, 2, 3)}}, `the certificate would not verify under CA "pinnace": clients do not support the critical extensions [1.2.3]`},
		"allowed but invalid name constraints":      {"extensions: [2.5.29.30]", request{extensions: []pkix.Extension{{Id: asn1.ObjectIdentifier{2, 5, 29, 30}, Value: []byte{48, 0}}}}, "extensions: 2.5.29.30 must be critical, and is valid only in a CA certificate"},
		"system:masters from the server's CA":       {"", request{subject: masters}, `this server trusts CA "pinnace" for client authentication, so this signer does not issue certificates for the group system:masters`},
		"system:masters from another CA":            {"authority: devices", request{subject: masters}, ""},
		"a rule that is true":                       {"rules: [{name: a, expression: csr.subject.commonName == 'b'}]", request{subject: pkix.Name{CommonName: "b"}}, ""},
		"a rule that is false":                      {"rules: [{name: a, expression: csr.subject.commonName == 'b'}]", request{}, `rule "a": csr.subject.commonName == 'b'`},
		"a rule with a message":                     {"rules: [{name: a, expression: 'false', message: not today}]", request{}, `rule "a": not today`},
		"a rule with a messageExpression":           {"rules: [{name: a, expression: 'false', message: x, messageExpression: \"'not ' + csr.dnsNames[0]\"}]", request{dnsNames: []string{"b"}}, `rule "a": not b`},
		"a messageExpression that fails":            {"rules: [{name: a, expression: 'false', message: not today, messageExpression: \"csr.dnsNames[0]\"}]", request{}, `rule "a": not today`},
		"the first false rule is reported":          {"rules: [{name: a, expression: 'true'}, {name: b, expression: 'false'}, {name: c, expression: 'false'}]", request{}, `rule "b": false`},
		"a rule that cannot be evaluated":           {"rules: [{name: a, expression: \"request.extra['x'][0] == 'y'\"}]", request{}, `rule "a" could not be evaluated: no such key: x`},
		"a rule that costs too much for many names": {"rules: [{name: a, expression: 'csr.dnsNames.all(a, csr.dnsNames.all(b, csr.dnsNames.exists(c, a + b == c || true)))'}]", request{dnsNames: manyNames(500)}, `rule "a" could not be evaluated: operation cancelled: actual cost limit exceeded`},
		"certificate too large for TLS":             {"", request{dnsNames: manyNames(20000)}, "the certificate would have "},
		"NUL in a DNS name":                         {domain, request{dnsNames: []string{"a.example\x00.example.com"}}, `subjectAltName: DNS SAN "a.example\x00.example.com": each DNS label must consist of`},
		"comma in a DNS name":                       {domain, request{dnsNames: []string{"a.example,DNS:b.example.com"}}, `subjectAltName: DNS SAN "a.example,DNS:b.example.com": each DNS label must consist of`},
		"slash in a DNS name":                       {domain, request{dnsNames: []string{"a.example/.example.com"}}, `subjectAltName: DNS SAN "a.example/.example.com": each DNS label must consist of`},
		"wildcard and underscore in DNS names":      {domain, request{dnsNames: []string{"*.example.com", "_x.A-1.example.com"}}, ""},
		"NUL in the subject":                        {"", request{subject: pkix.Name{Organization: []string{"a\x00b"}}}, `subject: O "a\x00b" must not contain control characters`},
		"a long message is truncated":               {"rules: [{name: ab, expression: 'false', messageExpression: request.username}]", request{username: strings.Repeat("é", 2000)}, `rule "ab": ` + strings.Repeat("é", 506) + "…"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			authority := "authority: pinnace\n  "
			if strings.Contains(tt.signer, "authority") || strings.Contains(tt.signer, "certificateAuthorities") {
				authority = ""
			}
			if strings.Contains(tt.signer, "certificateAuthorities") {
				tt.signer += "\n  authority: devices"
			}
			s := newSigners(t, "authorities: [{name: devices}]\nsigners:\n- signerName: example.com/*\n  "+authority+tt.signer, signing.Options{})
			_, err := sign(s, tt.request.csr(t))
			refusal := (*signing.Refusal)(nil)
			switch {
			case tt.want == "" && err != nil:
				t.Errorf("error: %v", err)
			case tt.want != "" && !errors.As(err, &refusal):
				t.Errorf("error: %v, want the refusal: %s", err, tt.want)
			case tt.want != "" && (refusal.Reason != "SignerValidationFailure" || !strings.HasPrefix(refusal.Message, tt.want)):
				t.Errorf("refusal:\n%s\nwant:\n%s", refusal.Message, tt.want)
			}
		})
	}
}

// These cases cover a signer whose CA is also one of the server's client CAs.
func TestCATrustedForClients(t *testing.T) {
	t.Parallel()
	var clientCAs []*x509.Certificate
	s := newSigners(t, "authorities: [{name: devices}, {name: others}]\nsigners:\n"+
		"- {signerName: example.com/a, authority: devices, certificateAuthorities: true}\n- {signerName: example.com/b, authority: others}\n",
		signing.Options{ClientCAs: func() []*x509.Certificate { return clientCAs }})
	masters := request{signerName: "example.com/a", subject: pkix.Name{Organization: []string{"system:masters"}}}
	ca := request{signerName: "example.com/a", extensions: []pkix.Extension{basicConstraints(t, true)}, usages: []certificatesv1.KeyUsage{certificatesv1.UsageCertSign}}
	_, err := sign(s, masters.csr(t))
	require.NoError(t, err)

	clientCAs = []*x509.Certificate{s.Authorities()[0].Certificate}
	for want, r := range map[string]request{
		`this server trusts CA "devices" for client authentication, so this signer does not issue certificates for the group system:masters`: masters,
		`this server trusts CA "devices" for client authentication, so this signer does not issue CA certificates`:                           ca,
	} {
		refusal := (*signing.Refusal)(nil)
		if _, err := sign(s, r.csr(t)); !errors.As(err, &refusal) || refusal.Message != want {
			t.Errorf("error: %v, want the refusal: %s", err, want)
		}
	}
	masters.signerName = "example.com/b"
	_, err = sign(s, masters.csr(t))
	require.NoError(t, err)
}

// If a CA's certificate file omits the root, the CA might chain to a client CA, because clients can send missing intermediates.
func TestCAPossiblyTrustedForClients(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	same := func(*x509.Certificate) {}
	root := makeCA(t, nil, "ECDSA P-521", same)
	middle := makeCA(t, &root, "ECDSA P-384", same)
	issuing := makeCA(t, &middle, "ECDSA P-256", same)
	narrow := makeCA(t, nil, "ECDSA P-521", func(c *x509.Certificate) { c.MaxPathLen = 1 })
	write(t, dir, "issuing.key", issuing.KeyPEM)
	write(t, dir, "issuing.crt", issuing.CertPEM)
	write(t, dir, "chain.crt", slices.Concat(issuing.CertPEM, middle.CertPEM, root.CertPEM))
	unsure := `this server might trust CA "corporate" for client authentication, so this signer does not issue certificates for the group system:masters; ` +
		`add the chain up to the root to certificateFile`
	for name, tt := range map[string]struct {
		file      string
		clientCAs servercerts.KeyPair
		want      string
	}{
		"trusted root, partial chain":             {"issuing.crt", root, unsure},
		"trusted root, full chain":                {"chain.crt", root, `this server trusts CA "corporate" for client authentication, so this signer does not issue certificates for the group system:masters`},
		"unrelated root, partial chain":           {"issuing.crt", makeCA(t, nil, "ECDSA P-521", same), unsure},
		"unrelated root, full chain":              {"chain.crt", makeCA(t, nil, "RSA 2048", same), ""},
		"the root's path length rules out a link": {"issuing.crt", narrow, ""},
	} {
		s := newSigners(t, fmt.Sprintf("authorities: [{name: corporate, certificateFile: %s/%s, keyFile: %s/issuing.key}]\nsigners: [{signerName: example.com/a, authority: corporate}]\n", dir, tt.file, dir),
			signing.Options{ClientCAs: func() []*x509.Certificate { return []*x509.Certificate{tt.clientCAs.Certificate} }})
		_, err := sign(s, request{signerName: "example.com/a", subject: pkix.Name{Organization: []string{"system:masters"}}}.csr(t))
		if refusal := (*signing.Refusal)(nil); (err == nil) != (tt.want == "") || (err != nil && (!errors.As(err, &refusal) || refusal.Message != tt.want)) {
			t.Errorf("%s: error: %v, want: %s", name, err, tt.want)
		}
	}
}

func manyNames(n int) []string {
	var names []string
	for i := range n {
		names = append(names, fmt.Sprintf("host-%d.example.com", i))
	}
	return names
}

func TestCopiedExtensions(t *testing.T) {
	t.Parallel()
	s := newSigners(t, `
authorities: [{name: devices}]
signers:
- {signerName: example.com/ca, authority: devices, certificateAuthorities: true}
- {signerName: example.com/windows, authority: devices, extensions: [1.2.3]}
`, signing.Options{})
	certificates, err := sign(s, request{
		signerName: "example.com/ca", extensions: []pkix.Extension{basicConstraints(t, true)}, subject: pkix.Name{CommonName: "below"},
		usages: []certificatesv1.KeyUsage{certificatesv1.UsageCertSign},
	}.csr(t))
	require.NoError(t, err)
	if c := certificates[0]; !c.IsCA || !c.MaxPathLenZero || c.MaxPathLen != 0 || c.KeyUsage != x509.KeyUsageCertSign || len(c.SubjectKeyId) == 0 {
		t.Errorf("the CA has CA:%t, path length %d, usage %b, key identifier %x", c.IsCA, c.MaxPathLen, c.KeyUsage, c.SubjectKeyId)
	}

	dir := t.TempDir()
	leaf := makeCA(t, &servercerts.KeyPair{Certificate: certificates[0], Key: keys["ECDSA P-256"]()}, "ECDSA P-384", func(c *x509.Certificate) {
		c.IsCA, c.KeyUsage = false, x509.KeyUsageDigitalSignature
	})
	write(t, dir, "root.crt", certPEM(s.Authorities()[0].Certificate))
	write(t, dir, "ca.crt", certPEM(certificates[0]))
	write(t, dir, "leaf.crt", leaf.CertPEM)
	openssl(t, dir, "verify -x509_strict -CAfile root.crt -untrusted ca.crt leaf.crt")

	certificates, err = sign(s, request{signerName: "example.com/ca", extensions: []pkix.Extension{basicConstraints(t, false)}}.csr(t))
	require.NoError(t, err)
	if certificates[0].IsCA {
		t.Error("a request with CA:FALSE got a CA certificate")
	}

	certificates, err = sign(s, request{signerName: "example.com/windows", extensions: []pkix.Extension{extension(false, 1, 2, 3), extension(false, 1, 2, 4)}}.csr(t))
	require.NoError(t, err)
	got := map[string]bool{}
	for _, e := range certificates[0].Extensions {
		got[e.Id.String()] = e.Critical
	}
	want := map[string]bool{"1.2.3": false, "2.5.29.14": false, "2.5.29.15": true, "2.5.29.19": true, "2.5.29.35": false, "2.5.29.37": false}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("extensions: %s", diff)
	}
}

func TestDurations(t *testing.T) {
	t.Parallel()
	now := time.Now().Truncate(time.Second)
	s := newSigners(t, `
signers:
- {signerName: example.com/a, authority: pinnace}
- {signerName: example.com/b, authority: pinnace, minDuration: 1h, maxDuration: 24h}
`, signing.Options{Clock: testclock.NewFakePassiveClock(now)})
	for _, tt := range []struct {
		signerName string
		seconds    int32
		want       time.Duration // the expected time from now until the certificate expires
	}{
		{"example.com/a", 0, year - 5*time.Minute},
		{"example.com/a", 600, 10 * time.Minute},
		{"example.com/b", 0, 24*time.Hour - 5*time.Minute},
		{"example.com/b", 600, time.Hour},
		{"example.com/b", 7200, 2 * time.Hour},
		{"example.com/b", 8 * 3600, 8*time.Hour - 5*time.Minute},
		{"example.com/b", 1e9, 24*time.Hour - 5*time.Minute},
	} {
		certificates, err := sign(s, request{signerName: tt.signerName, seconds: tt.seconds}.csr(t))
		require.NoError(t, err)
		c := certificates[0]
		if got := c.NotAfter.Sub(now); got != tt.want || !c.NotBefore.Equal(now.Add(-5*time.Minute)) {
			t.Errorf("%s for %d seconds: from %s for %s, want %s", tt.signerName, tt.seconds, c.NotBefore.Sub(now), got, tt.want)
		}
	}
}

func TestFind(t *testing.T) {
	t.Parallel()
	s := newSigners(t, `
signers:
- {signerName: example.com/*, authority: pinnace, retention: {pending: 2h}}
- {signerName: example.com/robots, authority: pinnace, retention: {issued: 3h}}
retention: {pending: 48h, unissued: 5h}
`, signing.Options{})
	for signerName, want := range map[string]struct {
		found     string
		retention signing.Retention
	}{
		"example.com/robots":                    {"example.com/robots", signing.Retention{Pending: 48 * time.Hour, Denied: time.Hour, Failed: time.Hour, Issued: 3 * time.Hour, Unissued: 5 * time.Hour}},
		"example.com/others":                    {"example.com/*", signing.Retention{Pending: 2 * time.Hour, Denied: time.Hour, Failed: time.Hour, Issued: time.Hour, Unissued: 5 * time.Hour}},
		"a.example.com/robots":                  {"", signing.Retention{Pending: 48 * time.Hour, Denied: time.Hour, Failed: time.Hour, Issued: time.Hour, Unissued: 5 * time.Hour}},
		certificatesv1.KubeletServingSignerName: {"", signing.Retention{Pending: 48 * time.Hour, Denied: time.Hour, Failed: time.Hour, Issued: time.Hour, Unissued: 5 * time.Hour}},
	} {
		got := ""
		if signer := s.Find(signerName); signer != nil {
			got = signer.Name()
		}
		if got != want.found {
			t.Errorf("%s is signed by %q, want %q", signerName, got, want.found)
		}
		if diff := cmp.Diff(want.retention, s.Retention(signerName)); diff != "" {
			t.Errorf("%s: %s", signerName, diff)
		}
	}
	if _, err := s.Find("example.com/robots").Sign(request{signerName: "example.com/others"}.csr(t)); err == nil {
		t.Error("a signer signed a CSR for another signerName")
	}
}

// The default configuration has the kubernetes.io signers, no auto-approval rules, and the retention periods of
// upstream's CSR cleaner.
func TestDefault(t *testing.T) {
	t.Parallel()
	s, err := signing.New(t.Context(), signers.Default(), signing.Options{Own: ownCA(t)})
	require.NoError(t, err)
	for _, signerName := range []string{apiServerClient, kubeletClient, kubeletServing} {
		if signer := s.Find(signerName); signer == nil || signer.Authority() != "pinnace" || len(signer.Approvals()) != 0 {
			t.Errorf("%s: got %+v, want a signer with the CA pinnace and no approval rules", signerName, signer)
		}
		if diff := cmp.Diff(signing.Retention{Pending: 24 * time.Hour, Denied: time.Hour, Failed: time.Hour, Issued: time.Hour, Unissued: 24 * time.Hour}, s.Retention(signerName)); diff != "" {
			t.Errorf("%s: %s", signerName, diff)
		}
	}
	if s.Find(legacyUnknown) != nil || s.Find("example.com/robots") != nil {
		t.Error("the default configuration has unexpected signers")
	}
	if len(s.Authorities()) != 1 || s.Authorities()[0].Name != "pinnace" {
		t.Errorf("got CAs %v, want only pinnace", s.Authorities())
	}
}

func TestApprovals(t *testing.T) {
	t.Parallel()
	node := pkix.Name{Organization: []string{"system:nodes"}, CommonName: "system:node:a"}
	usages := []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageClientAuth}
	for name, tt := range map[string]struct {
		approval string
		request  request
		want     bool
		err      string
	}{
		"matching requestor":           {"expression: \"'devices' in request.groups && csr.subject.commonName == request.username\"", request{subject: pkix.Name{CommonName: "a"}, username: "a", groups: []string{"devices"}}, true, ""},
		"other requestor":              {"expression: \"'devices' in request.groups && csr.subject.commonName == request.username\"", request{subject: pkix.Name{CommonName: "a"}, username: "b", groups: []string{"devices"}}, false, ""},
		"evaluation error":             {"expression: \"request.extra['a'][0] == 'b'\"", request{}, false, `rule "x" could not be evaluated: no such key: a`},
		"matching request.extra":       {"expression: \"request.extra['a'][0] == 'b'\"", request{extra: map[string]certificatesv1.ExtraValue{"a": {"b"}}}, true, ""},
		"a node for itself":            {"subresource: selfnodeclient", request{signerName: kubeletClient, subject: node, username: "system:node:a", usages: usages}, true, ""},
		"a node for another":           {"subresource: selfnodeclient", request{signerName: kubeletClient, subject: node, username: "system:node:b", usages: usages}, false, ""},
		"a bootstrap token for a node": {"subresource: nodeclient", request{signerName: kubeletClient, subject: node, username: "system:bootstrap:abcdef", usages: usages}, true, ""},
		"subject is not a node":        {"subresource: nodeclient", request{signerName: kubeletClient, subject: pkix.Name{CommonName: "a"}, usages: usages}, false, ""},
		"node with server auth":        {"subresource: nodeclient", request{signerName: kubeletClient, subject: node, usages: []certificatesv1.KeyUsage{certificatesv1.UsageServerAuth}}, false, ""},
		"node name matches":            {"{subresource: nodeclient, expression: csr.subject.commonName.startsWith('system:node:a')}", request{signerName: kubeletClient, subject: node, usages: usages}, true, ""},
		"node name does not match":     {"{subresource: nodeclient, expression: csr.subject.commonName.startsWith('system:node:b')}", request{signerName: kubeletClient, subject: node, usages: usages}, false, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			csr := tt.request.csr(t)
			fields := strings.Trim(tt.approval, "{}")
			s := newSigners(t, "signers: [{signerName: "+csr.Spec.SignerName+", authority: pinnace, approval: [{name: x, "+fields+"}]}]", signing.Options{})
			approvals := s.Find(csr.Spec.SignerName).Approvals()
			if len(approvals) != 1 || approvals[0].Name != "x" || (approvals[0].Subresource != "") != strings.Contains(tt.approval, "subresource") {
				t.Fatalf("got approvals %+v, want only the configured rule x", approvals)
			}
			got, err := approvals[0].Matches(csr)
			if message := fmt.Sprint(err); got != tt.want || ((err != nil || tt.err != "") && message != tt.err) {
				t.Errorf("matches: %t, %v, want %t, %s", got, err, tt.want, tt.err)
			}
		})
	}
}

// TestVariables checks the value of each CEL variable that docs/reference/signers.md lists.
func TestVariables(t *testing.T) {
	t.Parallel()
	all := request{
		signerName: "example.com/robots", seconds: 3600, key: "RSA 2048", username: "ann", groups: []string{"g"}, extra: map[string]certificatesv1.ExtraValue{"k": {"v"}},
		subject: pkix.Name{
			CommonName: "cn", SerialNumber: "sn", Organization: []string{"o"}, OrganizationalUnit: []string{"ou"}, Country: []string{"NL"}, Province: []string{"p"},
			Locality: []string{"l"}, StreetAddress: []string{"s"}, PostalCode: []string{"pc"},
		},
		dnsNames: []string{"a.example.com"}, ips: []string{"192.0.2.1"}, uris: []string{"spiffe://td.example/x"}, emails: []string{"a@example.com"},
		extensions: []pkix.Extension{{Id: asn1.ObjectIdentifier{1, 2, 3}}},
	}
	for _, expression := range []string{
		"csr.subject.commonName == 'cn' && csr.subject.serialNumber == 'sn' && csr.subject.organizations == ['o'] && csr.subject.organizationalUnits == ['ou']",
		"csr.subject.countries == ['NL'] && csr.subject.provinces == ['p'] && csr.subject.localities == ['l']",
		"csr.subject.streetAddresses == ['s'] && csr.subject.postalCodes == ['pc']",
		"csr.dnsNames == ['a.example.com'] && csr.emailAddresses == ['a@example.com']",
		"csr.ipAddresses.all(address, cidr('192.0.2.0/24').containsIP(address))",
		"csr.uris.all(uri, url(uri).getHost() == 'td.example')",
		"csr.key.algorithm == 'RSA' && csr.key.size == 2048 && !csr.isCA",
		"csr.extensions == ['2.5.29.17', '1.2.3']",
		"spec.signerName == 'example.com/robots' && spec.usages == ['client auth'] && spec.expirationSeconds == 3600",
		"request.username == 'ann' && request.uid == '' && request.groups == ['g'] && request.extra == {'k': ['v']}",
		"csr.subject.commonName.matches('^[a-z]+$') && csr.dnsNames[0].find('[a-z]+') == 'a'",
	} {
		s := newSigners(t, "signers: [{signerName: example.com/*, authority: pinnace, rules: [{name: x, expression: \""+expression+"\"}]}]", signing.Options{})
		if _, err := sign(s, all.csr(t)); err != nil {
			t.Errorf("%s: %v", expression, err)
		}
	}
	// Fields that a request omits are empty.
	const none = "csr.subject.organizations.size() + csr.dnsNames.size() + csr.ipAddresses.size() + request.groups.size() + request.extra.size() + spec.expirationSeconds == 0"
	s := newSigners(t, "signers: [{signerName: example.com/*, authority: pinnace, rules: [{name: x, expression: \""+none+"\"}]}]", signing.Options{})
	if _, err := sign(s, request{}.csr(t)); err != nil {
		t.Error(err)
	}
}

func TestErrors(t *testing.T) {
	t.Parallel()
	config, err := signers.Read([]byte(`
apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: corporate, certificateFile: /none.crt, keyFile: /none.key}]
signers:
- signerName: example.com/*
  authority: corporat
  rules:
  - {name: typo, expression: csr.dnsNmes.size() > 0}
  - {name: text, expression: csr.subject.commonName, messageExpression: "1"}
  - {name: syntax, expression: "csr.dnsNames.all(x,"}
  approval:
  - {name: variable, expression: object.x}
- signerName: kubernetes.io/kubelet-serving
  authority: pinnace
`))
	require.NoError(t, err)
	_, err = signing.New(t.Context(), config, signing.Options{})
	got := strings.Split(strings.Trim(fmt.Sprint(err), "[]"), ", signers")
	want := []string{
		`signers[0].authority: Unsupported value: "corporat": supported values: "corporate", "pinnace"`,
		`signers[0].rules[0].expression: Invalid value: "csr.dnsNmes.size() > 0": line 1, column 4: undefined field 'dnsNmes'`,
		`signers[0].rules[1].expression: Invalid value: "csr.subject.commonName": must be of type bool, not string`,
		`signers[0].rules[1].messageExpression: Invalid value: "1": must be of type string, not int`,
		`signers[0].rules[2].expression: Invalid value: "csr.dnsNames.all(x,": line 1, column 20: `,
		`signers[0].approval[0].expression: Invalid value: "object.x": line 1, column 1: undeclared reference to 'object' (in container '')`,
		`authorities[0].certificateFile: Invalid value: "/none.crt": cannot read file: no such file or directory`,
		`authorities[0].keyFile: Invalid value: "/none.key": cannot read file: no such file or directory`,
		`signers[1].authority: Invalid value: "pinnace": this server has no CA of its own`,
	}
	text := strings.Join(got, ", signers")
	for _, line := range want {
		if !strings.Contains(text, line) {
			t.Errorf("the error message does not contain: %s", line)
		}
	}
	if n := len(signing.Validate(config)); n != 6 {
		t.Errorf("Validate returned %d errors, want 6: %v", n, signing.Validate(config))
	}
	if t.Failed() {
		t.Log(text)
	}
}

// A signer may not issue CA certificates from the server's own CA, even a user-provided one, because the new CA could issue a
// client certificate for any user.
func TestServerCAIssuesNoSubordinateCAs(t *testing.T) {
	t.Parallel()
	config := signers.Default()
	config.Signers = []signers.Signer{{SignerName: "example.com/ca", Authority: "pinnace", CertificateAuthorities: true}}
	for name, own := range map[string]servercerts.KeyPair{"generated": ownCA(t), "user-provided without a path length limit": makeCA(t, nil, "ECDSA P-256", func(*x509.Certificate) {})} {
		_, err := signing.New(t.Context(), config, signing.Options{Own: own})
		const want = `signers[0].certificateAuthorities: Forbidden: a subordinate of the server's own CA could authenticate as any user`
		if fmt.Sprint(err) != want {
			t.Errorf("%s: error: %v, want: %s", name, err, want)
		}
	}
}

func BenchmarkSign(b *testing.B) {
	s := newSigners(b, "signers: [{signerName: example.com/*, authority: pinnace, rules: [{name: a, expression: csr.subject.commonName == request.username}]}]", signing.Options{})
	csr := request{subject: pkix.Name{CommonName: "a"}, username: "a"}.csr(b)
	signer := s.Find(csr.Spec.SignerName)
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			if _, err := signer.Sign(csr); err != nil {
				b.Error(err)
			}
		}
	})
}
