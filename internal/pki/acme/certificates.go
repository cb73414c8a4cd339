// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/base64"
	"math/big"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/audit"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// orderedCertificate is a certificate that an account has ordered.
type orderedCertificate struct {
	*x509.Certificate
	record *pkiv1alpha1.IssuedCertificate
}

// findCertificate finds no certificate that was requested in another way.
func (s *Server) findCertificate(ctx context.Context, serial string) (orderedCertificate, error) {
	record, err := get[*pkiv1alpha1.IssuedCertificate](ctx, s.backend.Records, serial, "")
	notOrdered := err == nil && record.Spec.Request.ACMEAccount == ""
	if apierrors.IsNotFound(err) || notOrdered {
		return orderedCertificate{}, errNoCertificate()
	} else if err != nil {
		return orderedCertificate{}, err
	}
	certificate, err := certs.ParseStored(record.Spec.Certificate)
	return orderedCertificate{certificate, record}, err
}

func errNoCertificate() error {
	return newProblem(http.StatusNotFound, malformed, "no ACME account of this server has ordered that certificate")
}

// issuerOfOwn returns the CA key of a certificate that this server has issued, which needs no check of its signature.
func (s *Server) issuerOfOwn(certificate *x509.Certificate) (keyring.Key, bool) {
	for _, authority := range s.Catalog.All() {
		for _, key := range authority.Ring.Keys {
			if ca := key.Certificate(); bytes.Equal(certificate.RawIssuer, ca.RawSubject) &&
				len(ca.SubjectKeyId) > 0 && bytes.Equal(certificate.AuthorityKeyId, ca.SubjectKeyId) {
				return key, true
			}
		}
	}
	_, key, found := s.Catalog.Issuer(certificate)
	return key, found
}

// hasOtherIdentifier reports whether a key was certified again, so that its CRL no longer names a certificate's issuer.
func hasOtherIdentifier(key keyring.Key, certificate *x509.Certificate) bool {
	identifier := key.Certificate().SubjectKeyId
	return len(identifier) > 0 && !bytes.Equal(identifier, certificate.AuthorityKeyId)
}

func (s *Server) certificate(w http.ResponseWriter, r *signedRequest) error {
	found, err := s.findCertificate(r.Context(), r.PathValue("id"))
	if err != nil {
		return err
	} else if found.record.Spec.Request.ACMEAccount != r.account.Name {
		return forbidden("this certificate belongs to another account")
	}
	key, trusted := s.issuerOfOwn(found.Certificate)
	if !trusted {
		return unavailable("this replica does not have the CA key of the certificate")
	}
	// The chain includes the root, because some clients reject a lone certificate.
	writePEM(w, slices.Concat([]*x509.Certificate{found.Certificate}, key.Chain))
	return nil
}

// roots lets a client that trusts the listener follow a rotation of its CA.
func (s *Server) roots(w http.ResponseWriter, _ *http.Request) error {
	authority, found := s.authorityOf(s.ServingSigner)
	if !found || authority.Suspended != nil {
		return unavailable("the server does not run signer %q now", s.ServingSigner)
	}
	writePEM(w, authority.Ring.Roots())
	return nil
}

func writePEM(w http.ResponseWriter, certificates []*x509.Certificate) {
	w.Header().Set("Content-Type", "application/pem-certificate-chain")
	_, _ = w.Write(userfile.EncodeCertificates(certificates...)) // fails only if the client is gone
}

// revoke implements RFC 8555, section 7.6.
func (s *Server) revoke(w http.ResponseWriter, r *signedRequest) error {
	payload, err := decode[struct {
		Certificate string `json:"certificate"`
		Reason      int    `json:"reason"`
	}](r.payload)
	if err != nil {
		return err
	}
	reason, known := map[int]pkiv1alpha1.RevocationReason{
		0: pkiv1alpha1.ReasonUnspecified, 1: pkiv1alpha1.ReasonKeyCompromise, 3: pkiv1alpha1.ReasonAffiliationChanged,
		4: pkiv1alpha1.ReasonSuperseded, 5: pkiv1alpha1.ReasonCessationOfOperation, 9: pkiv1alpha1.ReasonPrivilegeWithdrawn,
	}[payload.Reason]
	if !known {
		return badRequest(badRevocationReason, "the reason must be 0, 1, 3, 4, 5 or 9")
	}
	der, _ := base64.RawURLEncoding.DecodeString(payload.Certificate) // parsing fails if this did
	sent, err := x509.ParseCertificate(der)
	if err != nil {
		return badRequest(malformed, "parsing the certificate: %v", err)
	}
	ctx := r.Context()
	found, err := s.findCertificate(ctx, certs.Serial(sent.SerialNumber))
	if err != nil {
		return err
	} else if !found.Equal(sent) {
		return errNoCertificate()
	}
	if err := s.authorizeRevocation(r, found); err != nil {
		return err
	}
	// Only the key can report its compromise, which revokes all its certificates: an account may have sent another's CSR.
	if reason == pkiv1alpha1.ReasonKeyCompromise && r.account != nil {
		reason = pkiv1alpha1.ReasonUnspecified
	}
	audit.AddAuditAnnotation(ctx, "pki.pinnace.dev/serial-number", found.record.Spec.SerialNumber)
	spec := pkiv1alpha1.CertificateRevocationSpec{Certificate: string(userfile.EncodeCertificates(sent)), Reason: reason}
	_, err = s.Client.CertificateRevocations().Create(ctx, &pkiv1alpha1.CertificateRevocation{Spec: spec}, metav1.CreateOptions{})
	switch {
	case apierrors.IsAlreadyExists(err):
		return badRequest(alreadyRevoked, "the certificate is already revoked")
	case apierrors.IsInvalid(err), apierrors.IsForbidden(err), apierrors.IsBadRequest(err):
		return forbidden("%v", err)
	case err == nil:
		w.WriteHeader(http.StatusOK)
	}
	return err
}

// authorizeRevocation accepts the certificate's key, its account, and any account that could order the same one.
func (s *Server) authorizeRevocation(r *signedRequest, found orderedCertificate) error {
	if r.account == nil {
		if thumbprintOf(r.message.jwk) != thumbprintOf(&jose.JSONWebKey{Key: found.PublicKey}) {
			return forbidden("the request is signed with another key than that of the certificate")
		}
		return s.nonces.use(r.Context(), r.message.nonce)
	}
	var names []string
	for _, san := range found.record.Spec.SubjectAltNames {
		_, name, _ := strings.Cut(san, ":")
		names = append(names, strings.ToLower(name))
	}
	orderedIt := found.record.Spec.Request.ACMEAccount == r.account.Name
	mayOrderIt := r.credential.Spec.SignerName == found.record.Spec.SignerName && checkNames(r.credential, names) == nil
	if orderedIt || mayOrderIt {
		return nil
	}
	return forbidden("this certificate belongs to another account")
}

// parseCertificateID parses an identifier of RFC 9773.
func parseCertificateID(id string) (authorityKeyID []byte, serial string, ok bool) {
	first, second, _ := strings.Cut(id, ".")
	authorityKeyID, firstErr := base64.RawURLEncoding.DecodeString(first)
	number, secondErr := base64.RawURLEncoding.DecodeString(second)
	ok = firstErr == nil && secondErr == nil && len(number) > 0 && len(id) <= maxReplacesBytes
	return authorityKeyID, certs.Serial(new(big.Int).SetBytes(number)), ok
}

// renewalInfo implements RFC 9773.
func (s *Server) renewalInfo(w http.ResponseWriter, r *http.Request) error {
	authorityKeyID, serial, ok := parseCertificateID(r.PathValue("id"))
	if !ok {
		return badRequest(malformed, "this is not the identifier of a certificate")
	}
	if err := s.limits.anonymous.take(sourceOf(r)); err != nil {
		return err
	}
	found, err := s.findCertificate(r.Context(), serial)
	if err != nil {
		return err
	} else if !bytes.Equal(found.AuthorityKeyId, authorityKeyID) {
		return errNoCertificate()
	}
	if err := s.Revocations.Confirm(r.Context()); err != nil {
		return err
	}
	type window struct {
		Start time.Time `json:"start"`
		End   time.Time `json:"end"`
	}
	// This is when "certificate renew" would renew.
	lifetime := found.NotAfter.Sub(found.NotBefore)
	suggested := window{found.NotAfter.Add(-lifetime / 5 * 2), found.NotAfter.Add(-lifetime / 3)}
	if key, trusted := s.issuerOfOwn(found.Certificate); !trusted || key.Phase == keyring.Retiring ||
		s.Revocations.Lookup(found.Certificate) != nil || hasOtherIdentifier(key, found.Certificate) {
		suggested = window{found.NotBefore, found.NotBefore.Add(time.Second)} // a window in the past means now
	}
	if now := s.Clock.Now().Truncate(time.Second); now.Before(found.NotBefore) { // the clock was ahead when it was issued
		suggested = window{now.Add(-time.Hour), now.Add(-time.Hour + time.Second)}
	}
	w.Header().Set("Retry-After", strconv.Itoa(int(min(max(lifetime/24, time.Minute), 6*time.Hour).Seconds())))
	return writeJSON(w, http.StatusOK, map[string]window{"suggestedWindow": suggested})
}
