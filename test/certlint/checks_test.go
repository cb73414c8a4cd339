// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certlint

import (
	"bytes"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"fmt"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	zx509 "github.com/zmap/zcrypto/x509"
	"github.com/zmap/zlint/v3"
	"github.com/zmap/zlint/v3/lint"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// names holds the expected names of a certificate. They are derived from the generator's choices, without using Pinnace's
// parsers.
type names struct {
	subject [][]string
	sans    []san
	dropped bool
}

func allowedNames(policy signers.Signer, r request) names {
	n := names{sans: slices.DeleteFunc(slices.Clone(r.sans), func(s san) bool {
		return !r.criticalSAN && !slices.Contains(standardSANs, s.kind) && !slices.Contains(policy.ExtraSANTypes, s.kind)
	})}
	n.dropped = len(n.sans) < len(r.sans)
	for _, rdn := range r.subject {
		var kept []string
		for _, a := range rdn {
			if a.name != "CN" && (a.value == "" || !slices.Contains(slices.Concat(standardAttributes, policy.ExtraSubjectAttributes), a.name)) {
				n.dropped = true
				continue
			}
			kept = append(kept, attributeOIDs[a.name]+"="+a.value)
			if address := (san{"email", a.value}); a.name == "emailAddress" && !slices.Contains(n.sans, address) {
				n.sans = append(n.sans, address)
			}
		}
		if kept != nil {
			n.subject = append(n.subject, kept)
		}
	}
	return n
}

func extensionValue(certificate *x509.Certificate, id string) []byte {
	for _, extension := range certificate.Extensions {
		if extension.Id.String() == id {
			return extension.Value
		}
	}
	return nil
}

func checkIdentity(t *testing.T, policy signers.Signer, r request, leaf *x509.Certificate, reportedDrops string) {
	want := allowedNames(policy, r)
	var rdns pkix.RDNSequence
	must(asn1.Unmarshal(leaf.RawSubject, &rdns))
	got, commonNames := make([][]string, len(rdns)), 0
	for i, rdn := range rdns {
		for _, a := range rdn {
			got[i] = append(got[i], fmt.Sprintf("%s=%s", a.Type, a.Value))
			if a.Type.String() == attributeOIDs["CN"] {
				commonNames++
			}
		}
	}
	if diff := cmp.Diff(want.subject, got, cmpopts.EquateEmpty(), cmpopts.SortSlices(func(a, b string) bool { return a < b })); diff != "" {
		t.Errorf("subject (-want +got):\n%s", diff)
	}
	if got := extensionValue(leaf, "2.5.29.17"); !bytes.Equal(got, encodeSANs(want.sans)) {
		t.Errorf("SANs are %q, want %q", got, want.sans)
	}
	require(t, map[string]bool{
		"the requested key":         bytes.Equal(leaf.RawSubjectPublicKeyInfo, must(x509.MarshalPKIXPublicKey(keys()[3][r.key].Public()))),
		"a subject key identifier":  len(leaf.SubjectKeyId) > 0,
		"a report of dropped names": want.dropped == (reportedDrops != ""),
		"a CN or SAN after a drop":  !want.dropped || commonNames+len(want.sans) > 0,
		"an allowed number of CNs":  commonNames <= 1 || slices.Contains(policy.ExtraSubjectAttributes, "CN"),
		"only allowed SAN types": !slices.ContainsFunc(want.sans, func(s san) bool {
			return !slices.Contains(slices.Concat(standardSANs, policy.ExtraSANTypes), s.kind)
		}),
	})
}

func checkPolicy(t *testing.T, policy signers.Signer, r request, leaf *x509.Certificate) {
	var allowed x509.KeyUsage
	for _, name := range policy.Usages {
		if name == "digital signature" || slices.Contains(r.usages, name) {
			allowed |= keyUsages[name]
		}
	}
	for purpose, name := range purposes {
		granted, requested := slices.Contains(leaf.ExtKeyUsage, purpose), slices.Contains(r.usages, name)
		if (granted && !slices.Contains(policy.Usages, name)) || (requested && !granted) || (granted && !requested && !r.isCA) {
			t.Errorf("purpose %q: requested is %t, granted is %t", name, requested, granted)
		}
	}
	lifetime := leaf.NotAfter.Sub(leaf.NotBefore)
	require(t, map[string]bool{
		"limited key usages":            leaf.KeyUsage != 0 && leaf.KeyUsage&^allowed == 0,
		"limited purposes":              len(leaf.ExtKeyUsage) > 0 || slices.Contains(policy.Usages, "any"),
		"a limited lifetime":            lifetime <= policy.MaxDuration.Duration && (r.seconds == 0 || lifetime <= time.Duration(r.seconds)*time.Second),
		"an allowed key":                policy.Keys == nil || string(policy.Keys[0].Algorithm) == leaf.PublicKeyAlgorithm.String(),
		"allowed CA rights":             leaf.IsCA == r.isCA && (!leaf.IsCA || (policy.CertificateAuthorities && leaf.MaxPathLenZero)),
		"the allowed extensions":        (extensionValue(leaf, privateExtension) != nil) == (r.hasExtension && len(policy.Extensions) > 0),
		"only names that pass the rule": !bytes.Contains(leaf.Raw, []byte(forbidden)),
	})
}

func require(t *testing.T, properties map[string]bool) {
	t.Helper()
	for property, holds := range properties {
		if !holds {
			t.Errorf("the certificate does not have %s", property)
		}
	}
}

// checkGo verifies the chain with crypto/x509 at the leaf's last valid second, so it fails if a CA expires before the leaf.
func checkGo(t *testing.T, root *x509.Certificate, issued []*x509.Certificate) {
	options := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), CurrentTime: issued[0].NotAfter}
	options.Roots.AddCert(root)
	for _, intermediate := range issued[1:] {
		options.Intermediates.AddCert(intermediate)
	}
	for _, purpose := range append([]x509.ExtKeyUsage{x509.ExtKeyUsageAny}, issued[0].ExtKeyUsage...) {
		options.KeyUsages = []x509.ExtKeyUsage{purpose}
		if _, err := issued[0].Verify(options); err != nil {
			t.Errorf("Go, for %v: %v", purpose, err)
		}
	}
}

func checkOpenSSL(t *testing.T, c chain, leaf *x509.Certificate, issuedPEM []byte) {
	file := writeFile(t, issuedPEM)
	args := []string{"verify", "-trusted", writeFile(t, encodePEM("CERTIFICATE", c.certificates[0].Raw)), "-untrusted", file}
	if !slices.ContainsFunc(c.certificates, func(ca *x509.Certificate) bool { return ca.KeyUsage == 0 }) {
		args = append(args, "-x509_strict") // this flag requires CAs to have a key usage extension
	}
	known := map[x509.ExtKeyUsage]string{
		x509.ExtKeyUsageServerAuth: "sslserver", x509.ExtKeyUsageClientAuth: "sslclient", x509.ExtKeyUsageTimeStamping: "timestampsign",
	}
	var checked []string
	for _, purpose := range leaf.ExtKeyUsage {
		if known[purpose] != "" && !leaf.IsCA {
			checked = append(checked, known[purpose])
		}
	}
	if checked == nil {
		checked = []string{"any"}
	}
	for _, purpose := range checked {
		if out, err := exec.CommandContext(t.Context(), "openssl", append(args, "-purpose", purpose, file)...).CombinedOutput(); err != nil {
			t.Errorf("OpenSSL, for %s: %v\n%s", purpose, err, out)
		}
	}
}

var rfcLints = must(lint.GlobalRegistry().Filter(lint.FilterOptions{
	IncludeSources: lint.SourceList{lint.RFC3279, lint.RFC5280, lint.RFC5480, lint.RFC5891, lint.RFC6960, lint.RFC6962, lint.RFC8813},
}))

func checkZlint(t *testing.T, leaf *x509.Certificate) {
	parsed, err := zx509.ParseCertificate(leaf.Raw)
	if err != nil {
		t.Fatalf("zlint: %v", err)
	}
	checkLints(t, zlint.LintCertificateEx(parsed, rfcLints), lint.Error, 20)
}

// checkLints fails the test for each zlint result of severity failAt or higher. It also fails if fewer than minPassed lints
// passed, which suggests that zlint did not run.
func checkLints(t *testing.T, results *zlint.ResultSet, failAt lint.LintStatus, minPassed int) {
	t.Helper()
	passed := 0
	for name, result := range results.Results {
		if result.Status >= failAt {
			t.Errorf("zlint: %s %s", name, result.Details)
		} else if result.Status == lint.Pass {
			passed++
		}
	}
	if passed < minPassed {
		t.Errorf("zlint: only %d lints passed", passed)
	}
}
