// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"bytes"
	"context"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/certs/x509name"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/issuance"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// grantsLogins reports whether a signer's certificates could log in, or could pass for those of the API server.
func grantsLogins(signer *signing.Signer, forClients bool) bool {
	isForAPIServer := signers.IsKubernetes(signer.Name()) || signer.Authority() == keyring.OwnAuthority
	return isForAPIServer || (forClients && signer.MayGrantLogins())
}

// checkSigner refuses a signer whose certificates could log in, or are not for TLS.
func checkSigner(signer *signing.Signer) error {
	if grantsLogins(signer, signer.AllowsUsage(certificatesv1.UsageClientAuth)) {
		return errors.New("its CA grants logins, which an ACME account must not get")
	}
	if !signer.AllowsUsage(certificatesv1.UsageServerAuth) && !signer.AllowsUsage(certificatesv1.UsageClientAuth) {
		return errors.New("it allows neither server auth nor client auth")
	}
	return nil
}

// usagesOf returns the TLS usages that a signer allows. The signer omits those that do not apply to the key.
func usagesOf(signer *signing.Signer) []certificatesv1.KeyUsage {
	return slices.DeleteFunc([]certificatesv1.KeyUsage{
		certificatesv1.UsageDigitalSignature, certificatesv1.UsageKeyEncipherment,
		certificatesv1.UsageServerAuth, certificatesv1.UsageClientAuth,
	}, func(usage certificatesv1.KeyUsage) bool { return !signer.AllowsUsage(usage) })
}

func (s *Server) finalize(w http.ResponseWriter, r *signedRequest) error {
	order, err := s.orderOf(r)
	if err != nil {
		return err
	} else if status := statusOf(order); status != statusReady {
		return newProblem(http.StatusForbidden, orderNotReady, "the order is %s", status)
	}
	payload, err := decode[struct {
		CSR string `json:"csr"`
	}](r.payload)
	if err != nil {
		return err
	}
	der, err := base64.RawURLEncoding.DecodeString(payload.CSR)
	if err != nil {
		return badRequest(badCSR, "csr is not in base64url")
	}
	spec := r.credential.Spec
	signer := s.FindSigner(spec.SignerName)
	if signer == nil {
		return unavailable("the server does not run signer %q now", spec.SignerName)
	}
	requested := &pkiv1alpha1.CertificateIssuance{
		Name: "acme-" + order.Name,
		Spec: pkiv1alpha1.CertificateIssuanceSpec{
			Request:    pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der}),
			SignerName: spec.SignerName, Usages: usagesOf(signer), ExpirationSeconds: spec.ExpirationSeconds,
		},
	}
	g := &grant{server: s, account: r.account, credential: r.credential, order: order}
	if der, err = normalizeRequest(der); err != nil {
		return badRequest(badCSR, "parsing the CSR: %v", err)
	}
	g.checked = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der})
	// Check does this again if admission changes the CSR. Doing it now gives a wrong CSR its own problem type.
	if err := g.checkRequest(g.checked); err != nil {
		return err
	}
	ctx := issuance.WithGrant(request.WithNamespace(r.Context(), metav1.NamespaceNone), g)
	if _, err := s.backend.Issuances.Create(ctx, requested, nil, &metav1.CreateOptions{}); err != nil {
		return g.explain(err)
	}
	return s.writeOrder(w, http.StatusOK, g.order)
}

// grant yields the one certificate of an order.
type grant struct {
	server     *Server
	account    *pkiv1alpha1.ACMEAccount
	credential *pkiv1alpha1.ACMECredential
	order      *pkiv1alpha1.ACMEOrder
	// failure is the grant's own error, which the issuance endpoint would turn into an API error.
	failure error
	// checked is the normalized CSR that checkRequest has accepted.
	checked []byte
}

func (g *grant) fail(err error) error {
	g.failure = err
	return err
}

// explain turns the error of the issuance endpoint into a problem.
func (g *grant) explain(err error) error {
	switch {
	case g.failure != nil:
		return g.failure
	case apierrors.IsInvalid(err), apierrors.HasStatusCause(err, pkiv1alpha1.CauseRefusedBySigner):
		return badRequest(badCSR, "%v", err)
	case apierrors.IsForbidden(err), apierrors.IsBadRequest(err): // a webhook's default status is 400
		return forbidden("%v", err)
	case apierrors.IsServiceUnavailable(err):
		return unavailable("%v", err)
	}
	return err
}

func (g *grant) Requester() pkiv1alpha1.Requester { return g.credential.Status.Creator }

func (*grant) Approved() bool { return false }

// EditedRequest implements issuance.RequestEditor.
func (g *grant) EditedRequest() []byte { return g.checked }

// Previous returns nothing, because a client that has lost the response reads the order.
func (*grant) Previous(context.Context, *pkiv1alpha1.CertificateIssuance) (*pkiv1alpha1.IssuedCertificate, []byte, error) {
	return nil, nil, nil
}

func (g *grant) LimitLifetime(_ context.Context, requested *int32) *int32 {
	if limit := g.credential.Spec.ExpirationSeconds; limit != nil && (requested == nil || *requested > *limit) {
		return new(*limit)
	}
	return requested
}

func (g *grant) Check(ctx context.Context, spec certificatesv1.CertificateSigningRequestSpec) error {
	allowed := g.credential.Spec.SignerName
	if spec.SignerName != allowed {
		return g.fail(forbidden("the credential is for signer %q", allowed))
	}
	facts := g.server.factsOf(g.credential)
	var err error
	if facts.LostPermission, err = g.server.permissions().Lost(ctx, g.Requester(), allowed); err == nil {
		err = g.server.check(g.server.State.Cached(), facts)
	}
	if err == nil && !bytes.Equal(spec.Request, g.checked) {
		err = g.checkRequest(spec.Request)
	}
	return g.fail(err)
}

func (g *grant) checkRequest(content []byte) error {
	csr, err := certificates.ParseRequest(content)
	if err != nil {
		return badRequest(badCSR, "parsing the CSR: %v", err)
	}
	if bytes.Equal(csr.RawSubjectPublicKeyInfo, g.account.Spec.PublicKey) {
		return badRequest(badCSR, "the certificate must have another key than the account")
	}
	return g.checkNames(csr.RawSubject, csr.Extensions)
}

// checkNames requires exactly the order's names as SANs, and no subject but a CN that is one of them.
func (g *grant) checkNames(rawSubject []byte, extensions []pkix.Extension) error {
	if err := checkNames(g.credential, g.order.Spec.Names); err != nil {
		return err
	}
	want, got := sets.New(g.order.Spec.Names...), sets.New[string]()
	sans, _, err := x509name.ParseSANs(extensions)
	for _, san := range sans {
		name := strings.ToLower(san.String())
		if !strings.EqualFold(san.Type, identifierOf(name).Type) || len(name) != len(san.String()) {
			name = san.Type + ":" + name
		}
		got.Insert(name)
	}
	if err != nil || !got.Equal(want) {
		return badRequest(badCSR, "the CSR has the names %q, but the order has %q", sets.List(got), sets.List(want))
	}
	subject, err := x509name.ParseDN(rawSubject)
	if err != nil {
		return badRequest(badCSR, "parsing the subject: %v", err)
	}
	text := subject.String()
	if name, isCN := strings.CutPrefix(text, "CN="); text != "" &&
		(!isCN || !want.Has(strings.ToLower(name)) || len(strings.ToLower(name)) != len(name)) {
		return badRequest(badCSR, "the subject %q must be empty, or only a common name that is in the order", text)
	}
	return nil
}

// Complete checks the certificate itself, because admission and the signer can add to what was requested.
func (g *grant) Complete(signed issuance.Signed) error {
	certificate, limit := signed.Certificate, g.credential.Spec.ExpirationSeconds
	facts := g.server.factsOf(g.credential)
	facts.UnapprovedLogin = grantsLogins(signed.Signer, certs.AllowsClientAuth(certificate))
	if err := g.server.check(g.server.State.Cached(), facts); err != nil {
		return g.fail(err)
	}
	isOtherPurpose := func(usage x509.ExtKeyUsage) bool {
		return usage != x509.ExtKeyUsageServerAuth && usage != x509.ExtKeyUsageClientAuth
	}
	isCopied := func(extension pkix.Extension) bool {
		oid := extension.Id.String()
		return !signers.IsSetBySigner(oid) && signed.Signer.CopiesExtension(oid)
	}
	switch {
	case certificate.IsCA, len(certificate.ExtKeyUsage) == 0, slices.ContainsFunc(certificate.ExtKeyUsage, isOtherPurpose),
		slices.ContainsFunc(certificate.Extensions, isCopied):
		return g.fail(badRequest(badCSR, "an account gets only TLS certificates, without requested extensions"))
	case limit != nil && certificate.NotAfter.Sub(certificate.NotBefore)-certs.Backdate > time.Duration(*limit)*time.Second:
		return g.fail(forbidden("the signer's minDuration exceeds the lifetime that the credential allows"))
	}
	record := &signed.Record.Spec
	// A certificate that renewed itself would outlive its account.
	record.SelfRenewal, record.Request.ACMEAccount, record.Request.ACMECredential = nil, g.account.Name, g.credential.Name
	return g.fail(g.checkNames(certificate.RawSubject, certificate.Extensions))
}

// Commit runs after the record is stored. A concurrent withdrawal therefore either finds that record, or is seen here.
func (g *grant) Commit(ctx context.Context, record *pkiv1alpha1.IssuedCertificate) error {
	credential, err := g.server.confirmAccount(ctx, g.account)
	if err == nil {
		err = checkNames(credential, g.order.Spec.Names) // they may just have changed
	}
	if err != nil {
		return g.fail(err)
	}
	order, err := g.server.orders.update(ctx, g.order.Name, func(stored *pkiv1alpha1.ACMEOrder) error {
		if status := statusOf(stored); status != statusReady {
			return g.fail(newProblem(http.StatusForbidden, orderNotReady, "the order is %s", status))
		}
		stored.Status.SerialNumber = record.Spec.SerialNumber
		return nil
	})
	if err != nil && g.failure == nil {
		// If the write was applied, the client finds the certificate through the order.
		return fmt.Errorf("completing the order: %v: %w", err, certrecords.ErrOutcomeUnknown) //nolint:errorlint // not an API error
	}
	g.order = order
	return err
}
