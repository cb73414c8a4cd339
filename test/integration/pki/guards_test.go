// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	certificatesv1 "k8s.io/api/certificates/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	csrs      = "certificatesigningrequests"
	issuances = "certificateissuances"

	guardSigners = `
authorities: [{name: devices}]
signers:
- signerName: example.com/device
  authority: devices
  selfRenewal: true
  rules: [{name: key-size, expression: "csr.key.size != 384"}]
`
)

// trial is one user's attempt to get a certificate for an hour, with the user's name as its common name.
type trial struct {
	*testing.T
	admin, user server
	name        string
	hooks       *webhooks
	auditLog    string
	acme        *acmeListeners
	order       order
}

// way is a way to get a certificate.
type way struct {
	// code is what TestEveryWayIsTested finds of it in the source.
	code string
	// prepare does what precedes the request, and returns a function that sends the request.
	prepare func(*trial) (get func() (machine, error))
}

var ways = map[string]way{
	"CSR": {"internal/pki/records/endpoint.go", func(tr *trial) func() (machine, error) { return tr.viaCSR }},
	"CertificateIssuance": {"internal/pki/issuance/record.go", func(tr *trial) func() (machine, error) {
		return func() (machine, error) { return tr.user.request(tr.T, tr.order) }
	}},
	"token": {"internal/pki/grants/tokengrant.go", func(tr *trial) func() (machine, error) {
		holder := tr.admin.withToken(tr.user.createToken(tr.T, tr.order))
		return func() (machine, error) { return holder.request(tr.T, tr.order.with(defaultLifetime)) }
	}},
	"ACME": {"internal/pki/acme/finalize.go", func(tr *trial) func() (machine, error) {
		account, _ := tr.user.newAccount(tr.T, tr.acme, pkiv1alpha1.ACMECredentialSpec{
			SignerName: deviceSigner, Names: []string{"web.test", "10.0.0.1", tr.name}, ExpirationSeconds: tr.order.seconds,
		})
		return func() (machine, error) { return viaACME(tr.T, account, tr.order) }
	}},
	"renewal": {"internal/pki/grants/renewalgrant.go", func(tr *trial) func() (machine, error) {
		holder := tr.admin.withKeyOf(tr.user.enroll(tr.T, tr.order.with(func(o *order) { o.key = nil })))
		return func() (machine, error) { return holder.request(tr.T, tr.order.with(defaultLifetime)) }
	}},
}

func defaultLifetime(o *order) { o.seconds = nil }

// guard is something that must apply to every way.
type guard struct {
	// enable is called after the way is prepared.
	enable func(*trial)
	// refusal is part of the expected error. If it is empty, a certificate is expected, and check is called with it.
	refusal string
	check   func(*trial, machine)
	// except lists the ways that get a certificate nevertheless.
	except []string
}

func refusing(refuse func(*trial, review) bool) func(*trial) {
	return func(tr *trial) {
		tr.hooks.locked(func() { tr.hooks.refuse[tr.name] = func(r review) bool { return refuse(tr, r) } })
	}
}

func refusingResource(resource string) guard {
	return guard{enable: refusing(func(_ *trial, r review) bool { return r.resource == resource }), refusal: webhookRefusal}
}

func denying(resource string) func(*trial) {
	return func(tr *trial) { tr.hooks.locked(func() { tr.hooks.denied[tr.name] = resource }) }
}

var guards = map[string]guard{
	"authorization denies CSRs":                 {enable: denying(csrs), refusal: webhookRefusal},
	"authorization denies CertificateIssuances": {enable: denying(issuances), refusal: webhookRefusal, except: []string{"CSR"}},
	// A renewal inherits its approval.
	"authorization: the user may no longer approve": {enable: (*trial).removeApprovalRight, refusal: "approve", except: []string{"renewal"}},
	"admission forbids self-approval": {
		enable:  refusing(func(tr *trial, r review) bool { return r.resource == csrs+"/approval" && r.user == tr.name }),
		refusal: webhookRefusal, except: []string{"renewal"},
	},
	"admission refuses the user's CSRs": {
		enable: refusing(func(tr *trial, r review) bool { return r.resource == csrs && r.user == tr.name }), refusal: webhookRefusal,
	},
	"admission refuses the user's CertificateIssuances": {
		enable:  refusing(func(tr *trial, r review) bool { return r.resource == issuances && r.user == tr.name }),
		refusal: webhookRefusal, except: []string{"CSR"},
	},
	"admission refuses the approval":    refusingResource(csrs + "/approval"),
	"admission refuses the certificate": refusingResource(csrs + "/status"),
	"admission refuses the record":      refusingResource("issuedcertificates"),
	"admission sees the lifetime": {
		enable: refusing(func(_ *trial, r review) bool {
			return r.resource != "issuedcertificates" && ptr.Deref(r.Spec.ExpirationSeconds, 0) != 3600
		}),
		check: func(tr *trial, m machine) { wantLifetime(tr.T, m, time.Hour) },
	},
	"admission shortens the lifetime": {
		enable: func(tr *trial) { tr.hooks.locked(func() { tr.hooks.shorten[tr.name] = csrs }) },
		check: func(tr *trial, m machine) {
			wantLifetime(tr.T, m, 10*time.Minute)
			tr.awaitAudit(`a mutation`, func(annotations map[string]string) bool {
				return strings.Contains(fmt.Sprint(annotations), `"mutated":true`) && (m.csr != "" || annotations[serialAnnotation] == m.serial())
			})
		},
	},
	"policy": {
		enable: func(tr *trial) {
			var err error
			tr.order.key, err = certs.KeyType{Algorithm: x509.ECDSA, Bits: 384}.Generate()
			require.NoError(tr, err)
		},
		refusal: `rule "key-size"`,
	},
	"audit": {check: func(tr *trial, m machine) {
		tr.awaitAudit("the certificate's names and requester", func(annotations map[string]string) bool {
			return annotations[serialAnnotation] == m.serial() && annotations["pki.pinnace.dev/subject"] == "CN="+tr.name &&
				annotations["pki.pinnace.dev/subject-alt-names"] == "DNS:"+tr.name+",DNS:web.test,IP:10.0.0.1" &&
				annotations["pki.pinnace.dev/requester"] == tr.name
		})
	}},
	"revocation of the key": {
		enable:  func(tr *trial) { tr.admin.mustRevoke(tr.T, tr.admin.mustRequest(tr.T, tr.order).credential) },
		refusal: "revoked for keyCompromise",
	},
	"revocation of the certificate": {check: func(tr *trial, m machine) {
		_, err := tr.admin.revoke(tr.T, spec{SerialNumber: m.serial()})
		require.NoError(tr, err)
		tr.admin.wantNoRenewal(tr.T, m, http.StatusUnauthorized, "revoked")
		if !onCRL(tr.T, tr.admin.crls(tr.T, "devices"), m.credential) {
			tr.Error("the CRL lacks the certificate")
		}
	}},
}

const serialAnnotation = "pki.pinnace.dev/serial-number"

func TestEveryGuardAppliesToEveryWay(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	auditLog := filepath.Join(t.TempDir(), "audit.log")
	acme := &acmeListeners{}
	s, hooks := startWithWebhooks(t, append(acme.flags(t), "--acme-serving-signer="+deviceSigner,
		signersFlag(t, guardSigners), "--audit-log-path="+auditLog)...)
	s.allow(t, "system:authenticated", mayRequest, mayUpdateApproval, rbacv1.PolicyRule{
		APIGroups: []string{pkiv1alpha1.GroupName}, Resources: []string{"enrollmenttokens", "acmecredentials"},
		Verbs: []string{"create"},
	})
	for guardName, g := range guards {
		for wayName, w := range ways {
			t.Run(guardName+"/"+wayName, func(t *testing.T) {
				name := ts.UniqueName("user")
				s.allow(t, name, mayApprove(deviceSigner))
				tr := &trial{T: t, admin: s, user: s.as(name, name), name: name, hooks: hooks, auditLog: auditLog, acme: acme}
				tr.order = webOrder().with(func(o *order) { o.subject, o.seconds, o.key = "CN="+name, new(int32(3600)), generateKey(t) })
				tr.order.sans = slices.Insert(tr.order.sans, 0, "DNS:"+name)
				get := w.prepare(tr)
				if g.enable != nil {
					g.enable(tr)
				}
				m, err := get()
				if g.refusal != "" && !slices.Contains(g.except, wayName) {
					if !strings.Contains(fmt.Sprint(err), g.refusal) {
						t.Errorf("got the error %v, want one with %q", err, g.refusal)
					}
					return
				}
				require.NoError(t, err)
				if g.check != nil {
					g.check(tr, m)
				}
			})
		}
	}
	t.Run("a denied user cannot create a token", func(t *testing.T) {
		s.allow(t, "issuers", mayApprove(deviceSigner))
		for _, resource := range []string{csrs, issuances} {
			hooks.locked(func() { hooks.denied["denied"] = resource })
			_, token := newToken(webOrder())
			_, err := s.as("denied", "issuers").pki.EnrollmentTokens().Create(t.Context(), token, metav1.CreateOptions{})
			wantStatus(t, err, http.StatusForbidden, webhookRefusal)
		}
	})
	t.Run("audit of a token's creation", func(t *testing.T) {
		s.createToken(t, webOrder().with(func(o *order) { o.subject = "CN=unused" }))
		(&trial{T: t, auditLog: auditLog}).awaitAudit("the token's names", func(annotations map[string]string) bool {
			return annotations["pki.pinnace.dev/subject"] == "CN=unused" && annotations["pki.pinnace.dev/subject-alt-names"] == "DNS:web.test,IP:10.0.0.1"
		})
	})
}

// A way is a grant or a caller of Recorder.Record, through which every certificate is released.
func TestEveryWayIsTested(t *testing.T) {
	t.Parallel()
	// The CSRs of a host cluster pass the host's guards. The aggregated suite tests their records.
	// The trial of a takeover is a dry run, whose grant refuses to commit.
	want := []string{"internal/pki/records/recorder.go", "internal/pki/acme/takeover.go"}
	for _, w := range ways {
		want = append(want, w.code)
	}
	var got []string
	root, pattern := os.DirFS("../../.."), regexp.MustCompile(`\) LimitLifetime\(|(\br|ecorder)\.Record\(`)
	require.NoError(t, fs.WalkDir(root, "internal/pki", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(root, name)
		if pattern.Match(source) {
			got = append(got, name)
		}
		return err
	}))
	if diff := cmp.Diff(want, got, cmpopts.SortSlices(strings.Compare)); diff != "" {
		t.Errorf("add new ways to the table (-tested +found):\n%s", diff)
	}
}

// viaCSR creates a CSR, approves it as the same user, and waits for the result.
func (tr *trial) viaCSR() (machine, error) {
	o, client := tr.order, tr.user.kube.CertificatesV1().CertificateSigningRequests()
	csr, err := client.Create(tr.Context(), &certificatesv1.CertificateSigningRequest{
		Name: tr.name,
		Spec: certificatesv1.CertificateSigningRequestSpec{SignerName: o.signer, Request: o.encode(tr.T), Usages: o.usages, ExpirationSeconds: o.seconds},
	}, metav1.CreateOptions{})
	if err != nil {
		return machine{}, err
	}
	csr.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateApproved, Status: "True"}}
	if _, err = client.UpdateApproval(tr.Context(), csr.Name, csr, metav1.UpdateOptions{}); err != nil {
		return machine{}, err
	}
	var refused bool
	require.Until(tr.T, "the signer", func() bool {
		tr.hooks.locked(func() { refused = tr.hooks.refused[tr.name] }) // the signer keeps retrying after that
		csr, err = tr.admin.kube.CertificatesV1().CertificateSigningRequests().Get(tr.Context(), tr.name, metav1.GetOptions{})
		require.NoError(tr, err)
		return refused || len(csr.Status.Certificate) > 0 || len(csr.Status.Conditions) > 1
	})
	if len(csr.Status.Certificate) > 0 {
		m := machine{newCredential(tr.T, csr.Status.Certificate, nil), o}
		m.csr = csr.Name
		return m, nil
	} else if refused {
		return machine{}, errors.New(webhookRefusal)
	}
	return machine{}, errors.New(csr.Status.Conditions[1].Message)
}

func (tr *trial) removeApprovalRight() {
	bindings := tr.admin.kube.RbacV1().ClusterRoleBindings()
	list, err := bindings.List(tr.Context(), metav1.ListOptions{})
	require.NoError(tr, err)
	for _, binding := range list.Items {
		if len(binding.Subjects) == 1 && binding.Subjects[0].Name == tr.name {
			require.NoError(tr, bindings.Delete(tr.Context(), binding.Name, metav1.DeleteOptions{}))
			require.Until(tr.T, "the binding's removal", func() bool {
				_, err := tr.user.get(tr.T, "/"+binding.Name)
				return apierrors.IsForbidden(err)
			})
		}
	}
}

func (tr *trial) awaitAudit(what string, matches func(annotations map[string]string) bool) {
	require.Until(tr.T, "an audit event with "+what, func() bool {
		for line := range strings.Lines(string(readFile(tr.T, tr.auditLog))) {
			var event auditv1.Event
			if strings.Contains(line, tr.name) && json.Unmarshal([]byte(line), &event) == nil && matches(event.Annotations) {
				return true
			}
		}
		return false
	})
}

func wantLifetime(t *testing.T, m machine, want time.Duration) {
	t.Helper()
	if got := m.NotAfter.Sub(m.NotBefore) - certs.Backdate; got != want {
		t.Errorf("the certificate has a lifetime of %s, want %s", got, want)
	}
}
