// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"net"
	"net/url"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
)

const (
	clientAuth       = certificatesv1.UsageClientAuth
	serverAuth       = certificatesv1.UsageServerAuth
	digitalSignature = certificatesv1.UsageDigitalSignature
	keyEncipherment  = certificatesv1.UsageKeyEncipherment
)

// signing is a manually approved CSR and the expected result of signing it.
type signing struct {
	request
	want []string
}

func TestSigning(t *testing.T) {
	tables := map[string]map[string]signing{apiClient: clientSignings(), kubeletClient: kubeletClientSignings(), kubeletServing: kubeletServingSignings()}
	onEach(t, func(t *testing.T, s *server) {
		// Create the CSRs as an ordinary user, because an administrator's CSRs could be approved automatically.
		client, requestor := s.clientAs(t, ""), s.clientAs(t, "ann", requestorsGroup)
		for signer, table := range tables {
			for name, test := range table {
				t.Run(signer+"/"+name, func(t *testing.T) {
					t.Parallel()
					test.signer = signer
					csr := test.create(t, requestor)
					decide(t, client, csr, certificatesv1.CertificateApproved)
					if diff := cmp.Diff(test.want, s.outcome(t, awaitResult(t, client, csr.Name))); diff != "" {
						t.Errorf("(-want +got):\n%s", diff)
					}
				})
			}
		}
	})
}

func refused(message string) []string {
	return []string{"Failed=True SignerValidationFailure: " + message}
}

// The expected extensions, with and without key usages and subject alternative names.
const (
	plain       = "extensions extended-usage constraints! issuer-key"
	plainNames  = "extensions extended-usage constraints! issuer-key names"
	signingKey  = "extensions usage! extended-usage constraints! issuer-key"
	signingName = "extensions usage! extended-usage constraints! issuer-key names"
)

func clientSignings() map[string]signing {
	ann := x509.CertificateRequest{Subject: pkix.Name{CommonName: "ann", Organization: []string{"developers"}}}
	auth := []certificatesv1.KeyUsage{clientAuth}
	const subject = "subject CN=ann,O=developers"
	lasts := func(life string) []string {
		return []string{subject, "names", "usages clientAuth", plain, "life " + life}
	}
	named := ann
	named.DNSNames, named.IPAddresses = []string{"a.example", "*.b.example"}, []net.IP{{192, 0, 2, 1}, net.ParseIP("2001:db8::1")}
	named.EmailAddresses, named.URIs = []string{"ann@example.com"}, []*url.URL{{Scheme: "spiffe", Host: "example.com", Path: "/ann"}}
	nameless := x509.CertificateRequest{DNSNames: []string{"a.example"}}
	demanding := ann
	demanding.ExtraExtensions = []pkix.Extension{
		{Id: asn1.ObjectIdentifier{2, 5, 29, 19}, Critical: true, Value: []byte{0x30, 0x03, 0x01, 0x01, 0xff}}, // CA:TRUE
		{Id: asn1.ObjectIdentifier{1, 2, 3, 4}, Value: []byte{0x05, 0x00}},
	}
	// A Windows user principal name and a DNS name. crypto/x509 parses only the latter.
	principal := ann
	principal.ExtraExtensions = []pkix.Extension{{Id: asn1.ObjectIdentifier{2, 5, 29, 17}, Value: append([]byte{
		0x30, 0x1e, 0xa0, 0x11, 0x06, 0x0a, 0x2b, 0x06, 0x01, 0x04, 0x01, 0x82, 0x37, 0x14, 0x02, 0x03, 0xa0, 0x03, 0x0c, 0x01, 'a', 0x82, 0x09,
	}, "a.example"...)}}
	// pkix.Name reorders the attributes and drops the email address, for which it has no field.
	long := x509.CertificateRequest{Subject: pkix.Name{ExtraNames: []pkix.AttributeTypeAndValue{
		{Type: asn1.ObjectIdentifier{2, 5, 4, 3}, Value: "ann"},
		{Type: asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 1}, Value: "ann@example.com"},
		{Type: asn1.ObjectIdentifier{2, 5, 4, 10}, Value: "developers"},
		{Type: asn1.ObjectIdentifier{2, 5, 4, 5}, Value: "7"},
		{Type: asn1.ObjectIdentifier{2, 5, 4, 6}, Value: "DE"},
	}}}
	return map[string]signing{
		"no duration":                {request{template: ann, usages: auth}, lasts("8760h0m0s")},
		"more than a year":           {request{template: ann, usages: auth, seconds: 1 << 30}, lasts("8760h0m0s")},
		"a day":                      {request{template: ann, usages: auth, seconds: 86400}, lasts("24h0m0s")},
		"eight hours":                {request{template: ann, usages: auth, seconds: 28800}, lasts("8h0m0s")},
		"a second under eight hours": {request{template: ann, usages: auth, seconds: 28799}, lasts("8h4m59s")}, // under eight hours, the five minutes of backdating are added to the lifetime
		"ten minutes":                {request{template: ann, usages: auth, seconds: 600}, lasts("15m0s")},
		"an RSA key":                 {request{template: ann, usages: auth, key: newRSA}, lasts("8760h0m0s")},
		"a weak RSA key":             {request{template: ann, usages: auth, key: newWeak}, lasts("8760h0m0s")},
		"a key of P-521":             {request{template: ann, usages: auth, key: newP521}, lasts("8760h0m0s")},
		"an Ed25519 key":             {request{template: ann, usages: auth, key: newEd25519}, lasts("8760h0m0s")},
		"a request for a CA":         {request{template: demanding, usages: auth}, lasts("8760h0m0s")},
		"all usages": {
			request{template: ann, usages: []certificatesv1.KeyUsage{clientAuth, keyEncipherment, digitalSignature}},
			[]string{subject, "names", "usages digitalSignature keyEncipherment clientAuth", signingKey, "life 8760h0m0s"},
		},
		"every SAN type": {request{template: named, usages: auth}, []string{
			subject, "names DNS:a.example DNS:*.b.example IP:192.0.2.1 IP:2001:db8::1 email:ann@example.com URI:spiffe://example.com/ann",
			"usages clientAuth", plainNames, "life 8760h0m0s",
		}},
		"an unsupported SAN type": {
			request{template: principal, usages: auth}, []string{subject, "names DNS:a.example", "usages clientAuth", plainNames, "life 8760h0m0s"},
		},
		"names and no subject": {
			request{template: nameless, usages: auth}, []string{"subject ", "names DNS:a.example", "usages clientAuth", plainNames + "!", "life 8760h0m0s"},
		},
		"a long subject": {
			request{template: long, usages: auth}, []string{"subject SERIALNUMBER=7,CN=ann,O=developers,C=DE", "names", "usages clientAuth", plain, "life 8760h0m0s"},
		},
		"a server's usage": {
			request{template: ann, usages: []certificatesv1.KeyUsage{clientAuth, serverAuth}}, refused("invalid usage for client certificate: server auth"),
		},
		"the alias of digital signature": {
			request{template: ann, usages: []certificatesv1.KeyUsage{clientAuth, certificatesv1.UsageSigning}}, refused("invalid usage for client certificate: signing"),
		},
		"an authority's usage": {
			request{template: ann, usages: []certificatesv1.KeyUsage{clientAuth, certificatesv1.UsageCertSign}}, refused("invalid usage for client certificate: cert sign"),
		},
		"no client's usage": {
			request{template: ann, usages: []certificatesv1.KeyUsage{digitalSignature}}, refused("missing required usage for client certificate: client auth"),
		},
	}
}

// node returns a kubelet's certificate request with the changes applied.
func node(changes ...func(*x509.CertificateRequest)) x509.CertificateRequest {
	out := x509.CertificateRequest{Subject: pkix.Name{CommonName: "system:node:a", Organization: []string{"system:nodes"}}}
	for _, change := range changes {
		change(&out)
	}
	return out
}

func inGroups(names ...string) func(*x509.CertificateRequest) {
	return func(r *x509.CertificateRequest) { r.Subject.Organization = names }
}
func withCommonName(name string) func(*x509.CertificateRequest) {
	return func(r *x509.CertificateRequest) { r.Subject.CommonName = name }
}
func withDNS(r *x509.CertificateRequest)   { r.DNSNames = []string{"a.example"} }
func withIP(r *x509.CertificateRequest)    { r.IPAddresses = []net.IP{{192, 0, 2, 1}} }
func withEmail(r *x509.CertificateRequest) { r.EmailAddresses = []string{"a@example.com"} }
func withURI(r *x509.CertificateRequest)   { r.URIs = []*url.URL{{Scheme: "spiffe", Host: "a.example"}} }

func kubeletClientSignings() map[string]signing {
	usages := []certificatesv1.KeyUsage{digitalSignature, clientAuth}
	const (
		subject     = "subject CN=system:node:a,O=system:nodes"
		otherUsages = "usages did not match [client auth digital signature key encipherment]"
	)
	return map[string]signing{
		"a node": {request{template: node(), usages: usages}, []string{subject, "names", "usages digitalSignature clientAuth", signingKey, "life 8760h0m0s"}},
		"a node with an RSA key, for an hour": {
			request{template: node(), key: newRSA, usages: append(usages[:2:2], keyEncipherment), seconds: 3600},
			[]string{subject, "names", "usages digitalSignature keyEncipherment clientAuth", signingKey, "life 1h5m0s"},
		},
		"another group":    {request{template: node(inGroups("developers")), usages: usages}, refused("subject organization is not system:nodes")},
		"one more group":   {request{template: node(inGroups("system:nodes", "developers")), usages: usages}, refused("subject organization is not system:nodes")},
		"no node's name":   {request{template: node(withCommonName("ann")), usages: usages}, refused("subject common name does not begin with system:node:")},
		"a DNS name":       {request{template: node(withDNS), usages: usages}, refused("DNS subjectAltNames are not allowed")},
		"an address":       {request{template: node(withIP), usages: usages}, refused("IP subjectAltNames are not allowed")},
		"an email address": {request{template: node(withEmail), usages: usages}, refused("Email subjectAltNames are not allowed")},
		"a URI":            {request{template: node(withURI), usages: usages}, refused("URI subjectAltNames are not allowed")},
		"one more usage":   {request{template: node(), usages: append(usages[:2:2], serverAuth)}, refused(otherUsages)},
		"a missing usage":  {request{template: node(), usages: usages[1:]}, refused(otherUsages)},
		// Only the first violation is reported.
		"several violations": {
			request{template: node(inGroups(), withCommonName("ann"), withDNS, withIP, withEmail, withURI), usages: usages[1:]}, refused("subject organization is not system:nodes"),
		},
		"all names":              {request{template: node(withCommonName("ann"), withDNS, withIP, withEmail, withURI), usages: usages[1:]}, refused("DNS subjectAltNames are not allowed")},
		"a wrong usage and name": {request{template: node(withCommonName("ann")), usages: usages[1:]}, refused("subject common name does not begin with system:node:")},
	}
}

func kubeletServingSignings() map[string]signing {
	usages := []certificatesv1.KeyUsage{digitalSignature, serverAuth}
	const (
		subject     = "subject CN=system:node:a,O=system:nodes"
		otherUsages = "usages did not match [digital signature key encipherment server auth]"
	)
	return map[string]signing{
		// The CA expires before the default lifetime of one year ends, so the certificate expires together with the CA.
		"a node": {
			request{template: node(withDNS, withIP), usages: usages},
			[]string{subject, "names DNS:a.example IP:192.0.2.1", "usages digitalSignature serverAuth", signingName, "life the CA's"},
		},
		"a node with an RSA key, for an hour": {
			request{template: node(withIP), key: newRSA, usages: append(usages[:2:2], keyEncipherment), seconds: 3600},
			[]string{subject, "names IP:192.0.2.1", "usages digitalSignature keyEncipherment serverAuth", signingName, "life 1h5m0s"},
		},
		"another group":          {request{template: node(inGroups("developers"), withDNS), usages: usages}, refused("subject organization is not system:nodes")},
		"no node's name":         {request{template: node(withCommonName("ann"), withDNS), usages: usages}, refused("subject common name does not begin with system:node:")},
		"no names":               {request{template: node(), usages: usages}, refused("DNS or IP subjectAltName is required")},
		"an email address":       {request{template: node(withDNS, withEmail), usages: usages}, refused("Email subjectAltNames are not allowed")},
		"a URI":                  {request{template: node(withDNS, withURI), usages: usages}, refused("URI subjectAltNames are not allowed")},
		"one more usage":         {request{template: node(withDNS), usages: append(usages[:2:2], clientAuth)}, refused(otherUsages)},
		"a wrong usage and name": {request{template: node(withCommonName("ann"), withDNS), usages: usages[1:]}, refused(otherUsages)},
	}
}
