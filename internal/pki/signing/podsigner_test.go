// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"crypto/x509"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const podSignerFields = "signerName: example.com/pods, authority: pods, trustDomain: example.com"

// podRequest returns a PodCertificateRequest whose stub PKCS #10 request has SANs, which the signer must ignore.
func podRequest(t *testing.T) *certificatesv1.PodCertificateRequest {
	t.Helper()
	stub := request{uris: []string{"spiffe://example.com/ns/other/sa/other"}, dnsNames: []string{"other.example.com"}}.csr(t).Spec.Request
	return &certificatesv1.PodCertificateRequest{Namespace: "shop", Spec: certificatesv1.PodCertificateRequestSpec{
		SignerName: "example.com/pods", PodName: "web-1", ServiceAccountName: "web", NodeName: "node-1", StubPKCS10Request: der(t, stub),
	}}
}

// fileAuthority writes a CA to a file and returns the matching entry for the configuration's authorities list.
func fileAuthority(t *testing.T, name string, ca servercerts.KeyPair, issuers ...*x509.Certificate) string {
	t.Helper()
	dir := t.TempDir()
	write(t, dir, "ca.pem", fmt.Appendf(nil, "%s%s%s", ca.CertPEM, certPEM(issuers...), ca.KeyPEM))
	return fmt.Sprintf("{name: %s, certificateFile: %[2]q, keyFile: %[2]q}", name, dir+"/ca.pem")
}

func newPodSigner(t *testing.T, authority, fields string, o signing.Options) *signing.PodSigner {
	t.Helper()
	return newSigners(t, fmt.Sprintf("authorities: [%s]\npodSigners: [{%s, %s}]", authority, podSignerFields, fields), o).PodSigners()[0]
}

func TestPodCertificateProfile(t *testing.T) {
	t.Parallel()
	root, issuing := twoLevelCA(t, func(*x509.Certificate) {})
	signer := newPodSigner(t, fileAuthority(t, "pods", issuing, root.Certificate), "", signing.Options{})
	issued, err := signer.Issue(podRequest(t))
	require.NoError(t, err)
	chain, err := parse(issued.Chain)
	require.NoError(t, err)
	if len(chain) != 2 || !chain[1].Equal(issuing.Certificate) || string(signer.TrustBundle()) != string(root.CertPEM) {
		t.Fatalf("want the intermediate in the chain and the root in the bundle, got:\n%s\n%s", issued.Chain, signer.TrustBundle())
	}
	leaf := chain[0]
	require.NoError(t, leaf.CheckSignatureFrom(issuing.Certificate))
	type profile struct {
		Subject, URIs string
		DNSNames      []string
		IsCA          bool
		Usage         x509.KeyUsage
		Purposes      []x509.ExtKeyUsage
	}
	want := profile{
		URIs: "[spiffe://example.com/ns/shop/sa/web]", Usage: x509.KeyUsageDigitalSignature,
		Purposes: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	if diff := cmp.Diff(want, profile{leaf.Subject.String(), fmt.Sprint(leaf.URIs), leaf.DNSNames, leaf.IsCA, leaf.KeyUsage, leaf.ExtKeyUsage}); diff != "" {
		t.Errorf("certificate (-want +got):\n%s", diff)
	}
}

func TestPodCertificateLifetime(t *testing.T) {
	t.Parallel()
	now := time.Now().Truncate(time.Second)
	start := now.Add(-2 * time.Minute)
	for name, test := range map[string]struct {
		fields   string
		seconds  int32
		ca, want time.Duration
	}{
		"limited by the pod":     {"", 3600, year, time.Hour},
		"limited by the default": {"", 200000, year, 24 * time.Hour},
		"limited by the signer":  {"maxDuration: 2h0.5s", 86400, year, 2 * time.Hour},
		"limited by the CA":      {"", 86400, time.Hour, time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			ca := makeCA(t, nil, "Ed25519", func(c *x509.Certificate) { c.NotAfter = start.Add(test.ca) })
			options := signing.Options{Clock: clocktesting.NewFakePassiveClock(now.Add(time.Second / 3))}
			request := podRequest(t)
			request.Spec.MaxExpirationSeconds = &test.seconds
			got, err := newPodSigner(t, fileAuthority(t, "pods", ca), test.fields, options).Issue(request)
			require.NoError(t, err)
			want := []time.Time{start, start.Add(test.want / 2), start.Add(test.want)}
			if diff := cmp.Diff(want, []time.Time{got.NotBefore, got.BeginRefreshAt, got.NotAfter}); diff != "" {
				t.Errorf("times (-want +got):\n%s", diff)
			}
		})
	}
}

func TestPodDenials(t *testing.T) {
	t.Parallel()
	type spec = certificatesv1.PodCertificateRequestSpec
	for name, test := range map[string]struct {
		fields string
		change func(*spec)
		want   string
	}{
		"rule": {
			fields: `rules: [{name: r, expression: "false", messageExpression: "[pod.namespace, pod.name, pod.serviceAccountName, pod.nodeName].join(' ')"}]`,
			want:   `SignerValidationFailure: rule "r": shop web-1 web node-1`,
		},
		"evaluation error": {fields: `rules: [{name: r, expression: "int(pod.name) > 0"}]`, want: `SignerValidationFailure: rule "r" could not be evaluated`},
		"key":              {fields: "keys: [{algorithm: Ed25519}]", want: "UnsupportedKeyType: the volume's keyType is ECDSA with 256 bits, but this signer allows only Ed25519"},
		"annotation": {
			change: func(s *spec) { s.UnverifiedUserAnnotations = map[string]string{"example.com/a": "b"} },
			want:   `InvalidUnverifiedUserAnnotations: this signer supports no userAnnotations; remove ["example.com/a"]`,
		},
		"no stub":       {change: func(s *spec) { s.StubPKCS10Request = nil }, want: "SignerValidationFailure: spec.stubPKCS10Request is empty"},
		"bad signature": {change: func(s *spec) { s.StubPKCS10Request[len(s.StubPKCS10Request)-1] ^= 1 }, want: "SignerValidationFailure: invalid spec.stub"},
	} {
		t.Run(name, func(t *testing.T) {
			request := podRequest(t)
			if test.change != nil {
				test.change(&request.Spec)
			}
			_, err := newPodSigner(t, "{name: pods}", test.fields, signing.Options{}).Issue(request)
			if refusal, ok := errors.AsType[*signing.Refusal](err); !ok || !strings.HasPrefix(refusal.Reason+": "+refusal.Message, test.want) {
				t.Errorf("got %#v, want the refusal %q", err, test.want)
			}
		})
	}
}

func TestCAProblemsDoNotDenyPods(t *testing.T) {
	t.Parallel()
	const trustedLater = "the cluster trusts CA"
	for want, change := range map[string]func(*x509.Certificate){
		"expired at":         func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Minute) },
		"cannot sign for 1h": func(c *x509.Certificate) { c.NotAfter = time.Now().Add(50 * time.Minute) },
		"would not verify":   func(c *x509.Certificate) { c.PermittedURIDomains = []string{"example.org"} },
		trustedLater:         func(*x509.Certificate) {},
	} {
		var trusted []*x509.Certificate
		ca := makeCA(t, nil, "Ed25519", change)
		signer := newPodSigner(t, fileAuthority(t, "pods", ca), "", signing.Options{ClientCAs: func() []*x509.Certificate { return trusted }})
		if want == trustedLater {
			trusted = append(trusted, ca.Certificate)
		}
		_, err := signer.Issue(podRequest(t))
		if _, final := errors.AsType[*signing.Refusal](err); err == nil || final || !strings.Contains(err.Error(), want) {
			t.Errorf("got %#v, want a temporary error with %q", err, want)
		}
	}
}

func TestPodIdentitiesHaveOneIssuer(t *testing.T) {
	t.Parallel()
	root, issuing := twoLevelCA(t, func(*x509.Certificate) {})
	partial := makeCA(t, &issuing, "ECDSA P-256", func(*x509.Certificate) {})
	header := fmt.Sprintf("apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\nauthorities: [{name: other}, %s, %s]\npodSigners:\n- {%s}\n",
		fileAuthority(t, "pods", root), fileAuthority(t, "partial", partial), podSignerFields)
	for _, test := range []struct{ other, wantErr string }{
		{"signers: [{signerName: example.com/other, authority: partial}]", "might have the same root CA"},
		{"- {signerName: example.com/other, authority: pods, trustDomain: example.com}", "has the same root CA"},
		{"- {signerName: example.com/other, authority: pods, trustDomain: example.org}", ""},
		{"- {signerName: example.com/other, authority: other, trustDomain: example.com}", ""},
	} {
		config, err := signers.Read([]byte(header + test.other))
		require.NoError(t, err)
		_, err = signing.New(t.Context(), config, signing.Options{Dir: t.TempDir()})
		if (err == nil) != (test.wantErr == "") || !strings.Contains(fmt.Sprint(err), test.wantErr) {
			t.Errorf("%s: got %v, want the error %q", test.other, err, test.wantErr)
		}
	}
}

func TestInvalidPodSigners(t *testing.T) {
	t.Parallel()
	root, issuing := twoLevelCA(t, func(*x509.Certificate) {})
	login := makeCA(t, nil, "ECDSA P-256", func(*x509.Certificate) {})
	authorities := []string{"{name: pods}", fileAuthority(t, "root", root), fileAuthority(t, "login", login),
		fileAuthority(t, "issuing", issuing, root.Certificate), fileAuthority(t, "partial", issuing)}
	header := "apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\nauthorities: [" + strings.Join(authorities, ", ") + "]\n" +
		"signers: [{signerName: example.com/csr, authority: root}]\n"
	options := signing.Options{Dir: t.TempDir(), Own: ownCA(t), ClientCAs: func() []*x509.Certificate { return []*x509.Certificate{login.Certificate} }}
	with := func(old, replacement string) string { return strings.Replace(podSignerFields, old, replacement, 1) }
	for fields, want := range map[string]string{
		with("/pods", "/*"):                                            "cannot have a wildcard",
		with("/pods", "/csr"):                                          "signerName: Duplicate",
		with("/pods", ""):                                              "signerName: Invalid",
		with("example.com", "kubernetes.io"):                           "kubernetes.io is reserved",
		with("example.com", "a.kubernetes.io"):                         "kubernetes.io is reserved",
		with(": pods", ": pinnace"):                                    "authority: Unsupported",
		with(": pods", ": root"):                                       "has the same root CA",
		with(": pods", ": issuing"):                                    "has the same root CA",
		with(": pods", ": login"):                                      "the cluster trusts CA",
		with(": pods", ": partial"):                                    "the cluster might trust CA",
		with("trustDomain: example.com", ""):                           "trustDomain: Required",
		with("trustDomain: ", "trustDomain: spiffe://"):                "must be a lowercase domain",
		podSignerFields + ", maxDuration: 59m":                         "must be at least 1h",
		podSignerFields + ", maxDuration: 2185h":                       "must be at most 2184h",
		podSignerFields + ", keys: []":                                 "keys: Required",
		podSignerFields + ", rules: [{name: r}]":                       "expression: Required",
		podSignerFields + ", rules: [{name: r, expression: csr.isCA}]": "undeclared reference to 'csr'",
	} {
		config, err := signers.Read([]byte(header + "podSigners: [{" + fields + "}]"))
		if err == nil {
			_, err = signing.New(t.Context(), config, options)
		}
		if err == nil || !strings.Contains(err.Error(), "podSigners[0]") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", fields, err, want)
		}
	}
}
