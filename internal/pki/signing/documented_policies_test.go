// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"crypto/x509"
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func documentedSigners(t *testing.T, n int) *signing.Signers {
	t.Helper()
	_, examples := readSignerDocs(t)
	dir, ca := t.TempDir(), makeCA(t, nil, "ECDSA P-384", func(*x509.Certificate) {})
	write(t, dir, "ca.crt", ca.CertPEM)
	write(t, dir, "ca.key", ca.KeyPEM)
	_, body, _ := strings.Cut(examples[n], "kind: SignersConfiguration\n")
	return newSigners(t, strings.NewReplacer("/etc/pinnace", dir, "keySize: 4096", "keySize: 2048").Replace(body), signing.Options{})
}

// disallowedChanges returns modifications to a request. Both documented policies for devices must reject each modified request.
func disallowedChanges() map[string]func(*request) {
	return map[string]func(*request){
		"foreign CN":       func(r *request) { r.subject.CommonName = "www.example.com" },
		"foreign CN alone": func(r *request) { r.subject.CommonName, r.dnsNames = "www.example.com", nil },
		"organization":     func(r *request) { r.subject.Organization = []string{"admins"} },
		"serial number":    func(r *request) { r.subject.SerialNumber = "1" },
		"foreign DNS name": func(r *request) { r.dnsNames = append(r.dnsNames, "otherdevices.example.com") },
		"wildcard":         func(r *request) { r.dnsNames = append(r.dnsNames, "*.devices.example.com") },
		"IP":               func(r *request) { r.ips = []string{"192.0.2.1"} },
		"URI":              func(r *request) { r.uris = []string{"spiffe://example.com/admin"} },
		"email":            func(r *request) { r.emails = []string{"admin@example.com"} },
		"both purposes":    func(r *request) { r.usages = usageList("client auth, server auth") },
		"no purpose":       func(r *request) { r.usages = usageList("digital signature") },
	}
}

func TestDocumentedServerPolicy(t *testing.T) {
	t.Parallel()
	s := documentedSigners(t, 0)
	valid := request{signerName: "example.com/device", dnsNames: []string{"a.devices.example.com"}, usages: usageList("server auth"), seconds: 1e9}
	valid.subject.CommonName = valid.dnsNames[0]
	chain, err := sign(s, valid.csr(t))
	require.NoError(t, err)
	if lifetime := chain[0].NotAfter.Sub(chain[0].NotBefore); lifetime != 30*24*time.Hour {
		t.Errorf("the lifetime is %s, want 30 days", lifetime)
	}
	for name, change := range disallowedChanges() {
		r := valid
		change(&r)
		if _, err := sign(s, r.csr(t)); err == nil {
			t.Errorf("%s: a certificate was issued, want a refusal", name)
		}
	}
}

func TestDocumentedApproval(t *testing.T) {
	t.Parallel()
	signer := documentedSigners(t, 3).Find("example.com/device")
	changes := disallowedChanges()
	changes["valid"] = func(*request) {}
	changes["another group"] = func(r *request) { r.groups = nil }
	for name, change := range changes {
		r := request{signerName: signer.Name(), username: "kiosk7", groups: []string{"devices"}}
		r.subject.CommonName = "kiosk7"
		change(&r)
		approved, err := signer.Approvals()[0].Matches(r.csr(t))
		require.NoError(t, err)
		if approved != (name == "valid") {
			t.Errorf("%s: approved = %t, want only the valid request to be approved", name, approved)
		}
		if _, err := signer.Sign(r.csr(t)); approved && err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestDocumentedApprovalSaysWhy(t *testing.T) {
	t.Parallel()
	signer := documentedSigners(t, 3).Find("example.com/device")
	for want, r := range map[string]request{
		`; rule "known-devices": only members of the group devices are approved automatically`: {username: "kiosk7"},
		`; rule "known-devices": request a client certificate whose only name is CN=kiosk7`:    {username: "kiosk7", groups: []string{"devices"}},
	} {
		verdict, err := signer.Approve(r.csr(t), nil)
		if got := verdict.Explanation(); got != want || verdict.Rule != nil || err != nil {
			t.Errorf("got %q, %v and %v, want %q", got, verdict.Rule, err, want)
		}
	}
}

func TestDocumentedFieldRules(t *testing.T) {
	t.Parallel()
	s := documentedSigners(t, 2)
	for refusal, r := range map[string]request{
		"":                                 {dnsNames: []string{"a.example.com"}, ips: []string{"10.0.0.1"}},
		`rule "own-domain"`:                {},
		"DNS names under example.com":      {dnsNames: []string{"a.example.org"}},
		"not all in 10.0.0.0/8: 192.0.2.1": {dnsNames: []string{"a.example.com"}, ips: []string{"192.0.2.1"}},
	} {
		_, err := sign(s, r.csr(t))
		checkRefusal(t, err, refusal)
	}
	for node, want := range map[string]bool{"worker-1": true, "control-1": false} {
		r := request{signerName: kubeletClient, usages: usageList("digital signature, client auth")}
		r.subject.CommonName, r.subject.Organization = "system:node:"+node, []string{"system:nodes"}
		if got, err := s.Find(kubeletClient).Approvals()[1].Matches(r.csr(t)); got != want || err != nil {
			t.Errorf("%s: got %t, %v, want %t", node, got, err, want)
		}
	}
}
