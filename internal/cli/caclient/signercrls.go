// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// SignerTrust holds the roots of a signer, and the CRL of each key of its CA. The caller must verify the CRLs.
type SignerTrust struct {
	Roots, Intermediates []*x509.Certificate
	CRLs                 []*x509.RevocationList
}

// SignerCRLs returns what the server publishes for a signer.
//
// A rotation changes the trust bundle, the CA's status and its CRLs one after the other, so SignerCRLs waits briefly for them to agree.
func (c *Client) SignerCRLs(ctx context.Context, signer string) (trust SignerTrust, _ error) {
	group, err := c.GroupFor(signer)
	if err != nil {
		return trust, err
	}
	if group.pki == nil {
		return trust, fmt.Errorf("signer %s has no CRL, because Pinnace does not serve %s", signer, group.Name)
	}
	authorities := Authorities{pki: group.pki}
	for deadline := time.Now().Add(publishingDelay); ; time.Sleep(publishingDelay / 10) {
		bundles, err := group.AwaitBundle(ctx, signer)
		if err != nil {
			return trust, err
		}
		roots := bundles.Roots(signer)
		if len(roots) == 0 {
			return trust, bundles.Missing(signer)
		}
		authority, err := authorities.forSigner(ctx, signer)
		if err != nil {
			return trust, err
		}
		crls, err := authorities.parsedCRLs(ctx, authority.Name)
		if err != nil {
			return trust, fmt.Errorf("reading the CRLs of CA %s: %w", authority.Name, err)
		}
		if isSettled(authority, roots, crls) || time.Now().After(deadline) {
			for _, key := range authority.Status.Keys {
				trust.Intermediates = append(trust.Intermediates, certrecords.ChainOf(key)...)
			}
			trust.Roots, trust.CRLs = roots, crls
			return trust, nil
		}
	}
}

var errExternalSigner = errors.New("it uses none of this server's CAs")

func (a Authorities) forSigner(ctx context.Context, signer string) (*pkiv1alpha1.CertificateAuthority, error) {
	list, err := a.List(ctx)
	if err != nil {
		return nil, fmt.Errorf("finding the CA of signer %s: %w", signer, err)
	}
	for _, name := range certificates.CoveringSignerNames(signer) {
		for i := range list.Items {
			if slices.Contains(list.Items[i].Status.SignerNames, name) {
				return &list.Items[i], nil
			}
		}
	}
	return nil, fmt.Errorf("signer %s has no CRL, because %w", signer, errExternalSigner)
}

func (a Authorities) parsedCRLs(ctx context.Context, name string) (crls []*x509.RevocationList, _ error) {
	keys, err := a.KeyCRLs(ctx, name)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		crl, err := x509.ParseRevocationList(key.DER)
		if err != nil {
			return nil, err
		}
		crls = append(crls, crl)
	}
	return crls, nil
}

// isSettled reports whether the roots and the CRLs are those of the CA's keys. A CRL that was signed just after a revocation also
// needs a moment to become valid if the local clock is behind.
func isSettled(authority *pkiv1alpha1.CertificateAuthority, roots []*x509.Certificate, crls []*x509.RevocationList) bool {
	own, _ := rootsOf(authority)
	return len(crls) == len(authority.Status.Keys) &&
		!slices.ContainsFunc(own, func(root *x509.Certificate) bool { return !slices.ContainsFunc(roots, root.Equal) }) &&
		!slices.ContainsFunc(crls, func(crl *x509.RevocationList) bool {
			id := describeCRL(crl, certrecords.IssuersOf(*authority)).KeyID
			isKey := slices.ContainsFunc(authority.Status.Keys, func(key pkiv1alpha1.AuthorityKey) bool { return key.ID == id })
			return !isKey || time.Now().Before(crl.ThisUpdate)
		})
}
