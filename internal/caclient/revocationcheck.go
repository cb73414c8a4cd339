// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/certid"
)

// RevokedError means that a certificate is revoked.
type RevokedError struct {
	Serial string
	Time   time.Time
}

func (e *RevokedError) Error() string {
	return fmt.Sprintf("certificate %s was revoked at %s", e.Serial, e.Time.UTC().Format(time.RFC3339))
}

// ErrRevocationUnknown means that nothing tells whether a certificate is revoked.
var ErrRevocationUnknown = errors.New("it has no record or CRL that you may read")

// CheckRevocation returns a *RevokedError if the first certificate of a chain is revoked. roots help to find its issuer.
//
// It prefers the revocation and the record, which are small. A user who may only request certificates gets the CRL.
func (g *Group) CheckRevocation(ctx context.Context, chain, roots []*x509.Certificate) error {
	if g.pki == nil {
		return nil // only Pinnace revokes certificates
	}
	serial := certid.Serial(chain[0].SerialNumber)
	if issuer := RootOf(chain[:1], slices.Concat(chain[1:], roots)); issuer != nil {
		switch revocation, err := g.pki.CertificateRevocations().Get(ctx, serial+"."+certid.Key(issuer), metav1.GetOptions{}); {
		case err == nil:
			return &RevokedError{Serial: serial, Time: revocation.CreationTimestamp.Time}
		case !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err):
			return fmt.Errorf("checking whether the certificate is revoked: %w", err)
		}
	}
	switch record, err := g.Record(ctx, chain[0]); {
	case errors.Is(err, ErrNoRecord):
		return g.checkCRL(ctx, chain)
	case err != nil:
		return err
	case record.Status.RevocationTime != nil:
		return &RevokedError{Serial: serial, Time: record.Status.RevocationTime.Time}
	}
	return nil
}

// checkCRL does not verify the CRL's signature: it comes from the server over TLS, and can only stop a renewal.
func (g *Group) checkCRL(ctx context.Context, chain []*x509.Certificate) error {
	authorities := Authorities{pki: g.pki}
	list, err := authorities.List(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrRevocationUnknown, err)
	}
	result := ErrRevocationUnknown
	for _, authority := range list.Items {
		if roots, _ := rootsOf(&authority); RootOf(chain, roots) == nil {
			continue
		}
		// A CA that may not sign CRLs must not block renewal.
		content, err := authorities.CRL(ctx, authority.Name)
		if err != nil {
			result = fmt.Errorf("%w: %w", ErrRevocationUnknown, err)
		}
		for block, rest := pem.Decode(content); block != nil; block, rest = pem.Decode(rest) {
			if crl, err := x509.ParseRevocationList(block.Bytes); err == nil && bytes.Equal(crl.RawIssuer, chain[0].RawIssuer) {
				if result = findInCRL(crl, chain[0]); result != nil {
					return result
				}
			}
		}
	}
	return result
}

func findInCRL(crl *x509.RevocationList, certificate *x509.Certificate) error {
	for _, entry := range crl.RevokedCertificateEntries {
		if entry.SerialNumber.Cmp(certificate.SerialNumber) == 0 {
			return &RevokedError{Serial: certid.Serial(entry.SerialNumber), Time: entry.RevocationTime}
		}
	}
	return nil
}
