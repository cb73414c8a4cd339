// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"context"
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	mathrand "math/rand/v2"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	certificatesv1 "k8s.io/api/certificates/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const paritySigners = `
authorities: [{name: generated}, {name: constrained, certificateFile: %q, keyFile: %q}]
signers:
- {signerName: kubernetes.io/kube-apiserver-client, authority: pinnace}
- {signerName: kubernetes.io/kube-apiserver-client-kubelet, authority: pinnace, approval: [{name: nodes, subresource: nodeclient}]}
- {signerName: example.com/login, authority: pinnace, approval: [{name: all, expression: "true"}]}
- {signerName: example.com/constrained, authority: constrained, keys: [{algorithm: ECDSA}], crlBaseURL: "http://crl.test"}
- signerName: example.com/*
  authority: generated
  selfRenewal: true
  maxDuration: 1d
  rules: [{name: no-addresses, expression: "csr.ipAddresses == [] || 'approvers' in request.groups"}]
  approval:
  - {name: broken, expression: "request.extra['team'] == ['web']"}
  - {name: own-name, expression: "csr.subject.commonName == request.username"}
`

var (
	mayRequest = rbacv1.PolicyRule{
		APIGroups: []string{certificatesv1.GroupName, pkiv1alpha1.GroupName}, Resources: []string{"certificatesigningrequests", "certificateissuances"}, Verbs: []string{"create"},
	}
	mayUpdateApproval = rbacv1.PolicyRule{APIGroups: []string{certificatesv1.GroupName}, Resources: []string{"certificatesigningrequests/approval"}, Verbs: []string{"update"}}
)

func mayApprove(signers ...string) rbacv1.PolicyRule {
	return rbacv1.PolicyRule{APIGroups: []string{certificatesv1.GroupName}, Resources: []string{"signers"}, ResourceNames: signers, Verbs: []string{"approve"}}
}

// verdict is the result of a request, without what must differ between two certificates.
type verdict struct {
	Outcome, Message string
	Extensions       []pkix.Extension
	Subject, Key     []byte
	Lifetime         time.Duration
	Chain            int
	Record           pkiv1alpha1.IssuedCertificateSpec
}

const issuedOutcome = "Issued"

// A user gets the same from a CertificateIssuance as from creating a CSR and then trying to approve it.
func TestDirectIssuanceMatchesCSRs(t *testing.T) {
	t.Parallel()
	const (
		seed   = 1
		rounds = 150
	)
	s := start(t, &envtest.Environment{Args: []string{"--enable-admission-plugins=NodeRestriction", signersFlag(t, constrainedSigners(t))}})
	s.allow(t, "system:authenticated", mayRequest)
	s.allow(t, "approvers", mayUpdateApproval, mayApprove("example.com/*", loginSigner, "other.example/web"))
	s.allow(t, "signer-only", mayApprove())
	s.allow(t, "subresource-only", mayUpdateApproval)
	s.allow(t, "system:nodes", rbacv1.PolicyRule{APIGroups: []string{certificatesv1.GroupName}, Resources: []string{"certificatesigningrequests/nodeclient"}, Verbs: []string{"create"}})
	users := []server{s, s.as("ann"), s.as("ann", "approvers"), s.as("bob", "signer-only"), s.as("bob", "subresource-only"), s.as("system:node:a", "system:nodes")}

	random, seen := mathrand.New(mathrand.NewPCG(seed, 0)), map[string]int{}
	var pending []string
	for round := range rounds {
		user, request := pick(random, users...), randomIssuance(t, random)
		if request.Spec.SignerName == certificatesv1.KubeAPIServerClientKubeletSignerName {
			user = pick(random, user, users[len(users)-1])
		}
		request.Name = fmt.Sprintf("round-%d", round)
		direct := s.directVerdict(t, user, request, nil)
		seen[direct.Outcome]++
		if dry := s.directVerdict(t, user, request, []string{metav1.DryRunAll}); dry.Outcome != direct.Outcome || dry.Message != direct.Message {
			t.Errorf("round %d: a dry run gave %+v, want %s %s", round, dry, direct.Outcome, direct.Message)
		}
		request.Spec.RequireApprovalRule = true
		byRule := s.directVerdict(t, user, request, []string{metav1.DryRunAll}).Outcome != string(pkiv1alpha1.CauseApprovalRequired)
		viaCSR := s.csrVerdict(t, user, request, byRule)
		if viaCSR.Outcome == string(pkiv1alpha1.CauseApprovalRequired) {
			pending = append(pending, request.Name)
		}
		if direct.Outcome == "Invalid" && strings.Contains(viaCSR.Message, "can only create a node CSR") {
			continue // the request has two faults, and NodeRestriction sees a CSR before it is validated
		}
		if diff := cmp.Diff(viaCSR, direct, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("round %d, %v for %s (-CSR +CertificateIssuance):\n%s", round, user.config.Impersonate, request.Spec.SignerName, diff)
		}
	}
	// The approver takes CSRs in order, so it has seen the others once this one is issued.
	last, _ := newIssuance(t, "example.com/login", pkix.Name{})
	last.Name = "last"
	s.csrVerdict(t, s, last, true)
	for _, name := range pending {
		csr, err := s.kube.CertificatesV1().CertificateSigningRequests().Get(t.Context(), name, metav1.GetOptions{})
		if err != nil || len(csr.Status.Conditions) > 0 {
			t.Errorf("%s needed approval as a CertificateIssuance, but as a CSR has %+v, %v", name, csr.Status.Conditions, err)
		}
	}
	t.Log(seen)
	for _, outcome := range []string{issuedOutcome, "Invalid", "Forbidden", "ApprovalRequired", "SignerNotServed", "RefusedBySigner"} {
		if seen[outcome] < 3 {
			t.Errorf("only %d rounds ended in %s", seen[outcome], outcome)
		}
	}
}

// constrainedSigners returns paritySigners with an intermediate CA that may sign only for names in good.test.
func constrainedSigners(t *testing.T) string {
	t.Helper()
	root, err := certs.NewRoot(certs.DefaultRoot("root", time.Now(), 1), keyOfType(t, x509.ECDSA))
	require.NoError(t, err)
	key := keyOfType(t, x509.ECDSA)
	intermediate, err := root.Issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: "intermediate"}, NotBefore: root.Certificate().NotBefore, NotAfter: root.NotAfter(),
		IsCA: true, KeyUsage: certs.RootKeyUsage, PermittedDNSDomains: []string{"good.test"},
	}, key.Public(), nil)
	require.NoError(t, err)
	keyPEM, err := certs.EncodeKey(key, certs.PKCS8)
	require.NoError(t, err)
	return fmt.Sprintf(paritySigners, writeFile(t, userfile.EncodeCertificates(intermediate, root.Certificate())), writeFile(t, keyPEM))
}

func keyOfType(t *testing.T, algorithm x509.PublicKeyAlgorithm) crypto.Signer {
	t.Helper()
	key, err := certs.KeyType{Algorithm: algorithm, Bits: 256}.Generate()
	require.NoError(t, err)
	return key
}

func pick[T any](random *mathrand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func randomIssuance(t *testing.T, r *mathrand.Rand) *pkiv1alpha1.CertificateIssuance {
	t.Helper()
	const kubelet = certificatesv1.KubeAPIServerClientKubeletSignerName
	type usages = []certificatesv1.KeyUsage
	client := usages{"digital signature", "client auth"}
	spec := pkiv1alpha1.CertificateIssuanceSpec{
		SignerName:        pick(r, loginSigner, kubelet, "example.com/login", "example.com/constrained", "example.com/a", "example.com/b", "other.example/web"),
		Usages:            pick(r, client, client, client, client, client, client, usages{"server auth"}, usages{"cert sign"}, usages{"signing"}, usages{"unknown"}),
		ExpirationSeconds: pick(r, nil, nil, nil, new(int32(600)), new(int32(3600)), new(int32(1<<30)), new(int32(pick(r, 599, 601)))),
	}
	template := &x509.CertificateRequest{
		Subject: pkix.Name{
			CommonName:   pick(r, "", "ann", "ann", "bob"),
			Organization: pick(r, nil, nil, []string{"web"}, []string{"web", "system:masters"}),
			ExtraNames:   pick(r, nil, nil, []pkix.AttributeTypeAndValue{{Type: []int{2, 5, 4, 12}, Value: "title"}}),
		},
		DNSNames:    pick(r, nil, []string{"a.good.test"}, []string{"b.good.test"}, []string{"a.good.test", "bad.test"}),
		IPAddresses: pick(r, nil, nil, nil, []net.IP{{10, 0, 0, 1}}),
	}
	if spec.SignerName == kubelet && r.IntN(4) > 0 {
		template = &x509.CertificateRequest{Subject: pkix.Name{CommonName: pick(r, "system:node:a", "system:node:b"), Organization: []string{"system:nodes"}}}
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, template, keyOfType(t, pick(r, x509.ECDSA, x509.ECDSA, x509.Ed25519)))
	require.NoError(t, err)
	if r.IntN(25) == 0 {
		der[len(der)-1]++ // break the signature
	}
	spec.Request = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der})
	return &pkiv1alpha1.CertificateIssuance{Spec: spec}
}

// rejection describes an error of validation or admission. It omits the kind, with which the message starts.
func rejection(err error) verdict {
	_, message, _ := strings.Cut(err.Error(), `" is `)
	return verdict{Outcome: string(apierrors.ReasonForError(err)), Message: message}
}

func (s server) directVerdict(t *testing.T, user server, request *pkiv1alpha1.CertificateIssuance, dryRun []string) verdict {
	t.Helper()
	response, err := user.pki.CertificateIssuances().Create(t.Context(), request, metav1.CreateOptions{DryRun: dryRun})
	for _, cause := range []metav1.CauseType{pkiv1alpha1.CauseApprovalRequired, pkiv1alpha1.CauseSignerNotServed} {
		if apierrors.HasStatusCause(err, cause) {
			return verdict{Outcome: string(cause)}
		}
	}
	if cause, refused := apierrors.StatusCause(err, pkiv1alpha1.CauseRefusedBySigner); refused {
		return verdict{Outcome: string(cause.Type), Message: cause.Message}
	} else if err != nil {
		return rejection(err)
	} else if dryRun != nil {
		return verdict{Outcome: issuedOutcome}
	}
	return s.contents(t, response.Status.Certificate)
}

// csrVerdict creates a CSR. Unless a rule is expected to approve it, the user then tries to.
func (s server) csrVerdict(t *testing.T, user server, request *pkiv1alpha1.CertificateIssuance, byRule bool) verdict {
	t.Helper()
	client, spec := user.kube.CertificatesV1().CertificateSigningRequests(), request.Spec
	csr, err := client.Create(t.Context(), &certificatesv1.CertificateSigningRequest{
		ObjectMeta: request.ObjectMeta,
		Spec:       certificatesv1.CertificateSigningRequestSpec{Request: spec.Request, SignerName: spec.SignerName, Usages: spec.Usages, ExpirationSeconds: spec.ExpirationSeconds},
	}, metav1.CreateOptions{})
	if err != nil {
		return rejection(err)
	}
	if strings.HasPrefix(spec.SignerName, "other.example/") {
		return verdict{Outcome: string(pkiv1alpha1.CauseSignerNotServed)}
	}
	if !byRule {
		csr.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateApproved, Status: "True"}}
		if _, err = client.UpdateApproval(t.Context(), csr.Name, csr, metav1.UpdateOptions{}); apierrors.IsForbidden(err) {
			return verdict{Outcome: string(pkiv1alpha1.CauseApprovalRequired)}
		}
		require.NoError(t, err)
	}
	require.NoError(t, wait.PollUntilContextTimeout(t.Context(), 5*time.Millisecond, ts.Timeout, false, func(ctx context.Context) (bool, error) {
		csr, err = s.kube.CertificatesV1().CertificateSigningRequests().Get(ctx, csr.Name, metav1.GetOptions{})
		return err == nil && (len(csr.Status.Certificate) > 0 || len(csr.Status.Conditions) > 1), err
	}))
	if len(csr.Status.Certificate) == 0 {
		return verdict{Outcome: string(pkiv1alpha1.CauseRefusedBySigner), Message: csr.Status.Conditions[1].Message}
	}
	return s.contents(t, csr.Status.Certificate)
}

func (s server) contents(t *testing.T, chain []byte) verdict {
	t.Helper()
	leaf := newCredential(t, chain, nil)
	record, err := s.pki.IssuedCertificates().Get(t.Context(), leaf.serial(), metav1.GetOptions{})
	require.NoError(t, err)
	spec := record.Spec
	spec.SerialNumber, spec.Certificate, spec.NotBefore, spec.NotAfter = "", nil, metav1.Time{}, metav1.Time{}
	spec.Request = pkiv1alpha1.RequestReference{Name: spec.Request.Name}
	if spec.SelfRenewal != nil && spec.SelfRenewal.Origin == leaf.serial() {
		spec.SelfRenewal.Origin = ""
	}
	return verdict{
		Outcome: issuedOutcome, Extensions: leaf.Extensions, Subject: leaf.RawSubject, Key: leaf.RawSubjectPublicKeyInfo,
		Lifetime: leaf.NotAfter.Sub(leaf.NotBefore), Chain: strings.Count(string(chain), "BEGIN"), Record: spec,
	}
}
