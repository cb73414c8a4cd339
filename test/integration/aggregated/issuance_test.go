// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// issuance returns the creation of a CertificateIssuance that has the label test.
func (s signingServer) issuance(t *testing.T, signer, label string, groups ...string) call {
	t.Helper()
	c := s.creation(t, signer, groups...)
	c.path, c.body = renamedPKI+"/certificateissuances", strings.Replace(c.body, "metadata: {", "metadata: {labels: {test: '"+label+"'}, ", 1)
	return c
}

// wantDirectCertificate returns the lifetime of the certificate that a CertificateIssuance yields.
func (s signingServer) wantDirectCertificate(t *testing.T, c call) time.Duration {
	t.Helper()
	chain := decodeBase64(t, mustSend(t, s.server, c).text("status.certificate"))
	secret := mustSend(t, s.host, call{path: "/api/v1/namespaces/" + s.namespace + "/secrets/pinnace-ca-devices"})
	leaf := verifyClientCertificate(t, chain, decodeBase64(t, secret.field("data").(map[string]any)["tls.crt"].(string)))
	return leaf.NotAfter.Sub(leaf.NotBefore)
}

// testIssuance runs on a replica that is not the leader.
func (s signingServer) testIssuance(t *testing.T) {
	s.wantDirectCertificate(t, s.issuance(t, "example.com/device", ""))
	if a := send(t, s.server, s.issuance(t, "example.com/proxy", "", "system:masters")); a.text("details.causes.0.reason") != "RefusedBySigner" {
		t.Errorf("system:masters from a CA that the host trusts: %s", a.raw)
	}

	// Only permissions in the group in which CSRs are served count.
	for group, want := range map[string]int{renamedCertificates: http.StatusCreated, certificatesv1.GroupName: http.StatusForbidden} {
		name := s.namespace + "-issuer-" + group
		grant(t, `{apiGroups: [pki.pinnace.dev], resources: [certificateissuances], verbs: [create]},
			{apiGroups: [`+group+`], resources: [certificatesigningrequests/approval, signers], verbs: [update, approve]}`, name)
		if a := send(t, s.as(user(t, name)).server, s.issuance(t, "example.com/proxy", "")); a.code != want {
			t.Errorf("an approver in %s got %d, want %d: %s", group, a.code, want, a.raw)
		}
	}

	// The host's policies for CSRs apply, although they do not name CertificateIssuances.
	policy := func(kind, label, operation, resource, rule, actions string) {
		install(t, admissionAPI+kind+"admissionpolicies", fmt.Sprintf(`{metadata: {name: %[1]s}, spec: {failurePolicy: Fail, %[2]s, matchConstraints: {
			objectSelector: {matchLabels: {test: %[1]s}}, resourceRules: [{apiGroups: [%[3]s], apiVersions: [v1], operations: [%[4]s], resources: [%[5]s]}]}}}`,
			label, rule, s.group, operation, resource))
		install(t, admissionAPI+kind+"admissionpolicybindings", fmt.Sprintf("{metadata: {name: %[1]s}, spec: {policyName: %[1]s%[2]s}}", label, actions))
	}
	for subresource, operation := range map[string]string{"": "CREATE", "/approval": "UPDATE", "/status": "UPDATE"} {
		label := s.namespace + strings.ReplaceAll(subresource, "/", "-")
		policy("validating", label, operation, "certificatesigningrequests"+subresource,
			`validations: [{expression: "false", messageExpression: "'not for ' + object.spec.username"}]`, ", validationActions: [Deny]")
		require.Eventually(t, func() error {
			if a := send(t, s.server, s.issuance(t, "example.com/device", label)); !strings.Contains(a.text("message"), "not for admin") {
				return fmt.Errorf("the policy for CSRs%s has no effect: %s", subresource, a.raw)
			}
			return nil
		})
	}
	short := s.namespace + "-short"
	policy("mutating", short, "CREATE", "certificatesigningrequests", `reinvocationPolicy: Never,
		mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{spec: Object.spec{expirationSeconds: 600}}"}}]`, "")
	require.Eventually(t, func() error {
		if lifetime := s.wantDirectCertificate(t, s.issuance(t, "example.com/device", short)); lifetime > time.Hour {
			return fmt.Errorf("the lifetime is %s", lifetime)
		}
		return nil
	})
}
