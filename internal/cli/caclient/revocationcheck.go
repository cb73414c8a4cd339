// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/printable"
)

// RevokedError means that a certificate is revoked.
type RevokedError struct {
	Serial string
	Time   time.Time
}

func (e *RevokedError) Error() string {
	return fmt.Sprintf("certificate %s was revoked at %s", e.Serial, printable.Time(e.Time))
}

// ErrRevocationUnknown means that the server has no revocation data for a certificate, such as one from an external signer. A failed
// request is reported as a different error.
var ErrRevocationUnknown = errors.New("it has no record that you may read, and no CRL")

// CheckRevocation returns a *RevokedError if the first certificate in chain is revoked. roots is used to find its issuer.
//
// The CertificateRevocation and IssuedCertificate objects are checked first, because they are small. If the user may not read
// them, the CRL is downloaded instead.
func (g *Group) CheckRevocation(ctx context.Context, chain, roots []*x509.Certificate) error {
	if g.pki == nil {
		return nil // only Pinnace revokes certificates
	}
	serial, noRevocation := certs.Serial(chain[0].SerialNumber), false
	if issuer := RootOf(chain[:1], slices.Concat(chain[1:], roots)); issuer != nil {
		switch revocation, err := g.pki.CertificateRevocations().Get(ctx, serial+"."+certs.KeyID(issuer), metav1.GetOptions{}); {
		case err == nil:
			return &RevokedError{Serial: serial, Time: revocation.CreationTimestamp.Time}
		case apierrors.IsNotFound(err):
			noRevocation = true
		case !apierrors.IsForbidden(err):
			return checkFailed(err)
		}
	}
	switch record, err := g.Record(ctx, chain[0]); {
	case errors.Is(err, ErrNoRecord):
		return g.checkCRL(ctx, chain)
	case err != nil:
		return checkFailed(err)
	case record.Status.RevocationTime != nil:
		return &RevokedError{Serial: serial, Time: record.Status.RevocationTime.Time}
	case noRevocation:
		return nil
	}
	// The IssuedCertificate shows no revocation, but its status is updated only after a revocation is stored. Check the CRL too.
	if err := g.checkCRL(ctx, chain); !errors.Is(err, ErrRevocationUnknown) {
		return err
	}
	return nil
}

func checkFailed(err error) error {
	return fmt.Errorf("cannot check whether the certificate is revoked: %w", err)
}

// checkCRL looks up the certificate in its issuer's CRL. It does not verify the CRL's signature: the CRL comes from the server
// over TLS, and a forged CRL could do no more than stop a renewal.
func (g *Group) checkCRL(ctx context.Context, chain []*x509.Certificate) error {
	authorities := Authorities{pki: g.pki}
	list, err := authorities.List(ctx)
	if err != nil {
		return checkFailed(err)
	}
	var failure error
	unknown := ErrRevocationUnknown
	// Several CAs can share a root, so try each matching CA until one returns the CRL of the certificate's issuer.
	for _, authority := range list.Items {
		if roots, _ := rootsOf(&authority); RootOf(chain, roots) == nil {
			continue
		}
		var crl *x509.RevocationList
		content, err := authorities.CRL(ctx, authority.Name)
		if err == nil {
			crl, err = crlOfIssuer(content, chain[0])
		}
		switch {
		case crl != nil:
			return findInCRL(crl, chain[0])
		case apierrors.IsBadRequest(err): // the CA is not allowed to sign CRLs; renewal must still proceed
			unknown = fmt.Errorf("%w: %w", ErrRevocationUnknown, err)
		case err != nil:
			failure = checkFailed(fmt.Errorf("reading the CRL of CA %s: %w", authority.Name, err))
		}
	}
	return cmp.Or(failure, unknown)
}

// crlOfIssuer parses PEM-encoded CRLs and returns the CRL from the certificate's issuer, or nil if there is none.
func crlOfIssuer(content []byte, certificate *x509.Certificate) (*x509.RevocationList, error) {
	for {
		block, rest := pem.Decode(content)
		if block == nil {
			return nil, errors.New("the response is not a PEM CRL")
		}
		crl, err := x509.ParseRevocationList(block.Bytes)
		if err != nil || bytes.Equal(crl.RawIssuer, certificate.RawIssuer) {
			return crl, err
		}
		if content = bytes.TrimSpace(rest); len(content) == 0 {
			return nil, nil
		}
	}
}

func findInCRL(crl *x509.RevocationList, certificate *x509.Certificate) error {
	for _, entry := range crl.RevokedCertificateEntries {
		if entry.SerialNumber.Cmp(certificate.SerialNumber) == 0 {
			return &RevokedError{Serial: certs.Serial(entry.SerialNumber), Time: entry.RevocationTime}
		}
	}
	return nil
}
