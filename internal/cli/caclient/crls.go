// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/pem"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// KeyCRL is the CRL of one key of a CA.
type KeyCRL struct {
	// KeyID is the key's ID in the CA's status. If the user may not read the status, it is a digest of the CRL's issuer.
	KeyID string
	DER   []byte
	// Root is the subject of the root CA. It is empty unless the key belongs to an intermediate CA.
	Root string
}

// KeyCRLs returns a CRL for each key of a CA. It never returns a partial result.
func (a Authorities) KeyCRLs(ctx context.Context, name string) ([]KeyCRL, error) {
	content, err := a.CRL(ctx, name)
	if apierrors.IsServiceUnavailable(err) {
		return nil, fmt.Errorf("the server has no current CRL of CA %s; keep the previous one and try again: %w", name, err)
	} else if err != nil {
		return nil, err
	}
	authority, err := a.pki.CertificateAuthorities().Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsForbidden(err) || apierrors.IsNotFound(err) {
		authority = &pkiv1alpha1.CertificateAuthority{}
	} else if err != nil {
		return nil, fmt.Errorf("reading CA %s: %w", name, err)
	}
	var crls []KeyCRL
	for len(crls) == 0 || len(bytes.TrimSpace(content)) > 0 {
		var block *pem.Block
		if block, content = pem.Decode(content); block == nil {
			return nil, fmt.Errorf("the response with the CRLs of CA %s is incomplete", name)
		}
		crl, err := x509.ParseRevocationList(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("a CRL of CA %s is invalid: %w", name, err)
		}
		crls = append(crls, describeCRL(crl, certrecords.IssuersOf(*authority)))
	}
	return crls, nil
}

func describeCRL(crl *x509.RevocationList, issuers certrecords.IssuerSet) KeyCRL {
	result := KeyCRL{KeyID: certs.Hash(fmt.Append(nil, crl.RawIssuer, crl.AuthorityKeyId)), DER: crl.Raw}
	for _, key := range issuers.Find(certrecords.Name(crl.RawIssuer), func() []byte { return crl.AuthorityKeyId }) {
		result.KeyID = key.ID
		if roots, _, err := userfile.Certificates([]byte(key.Root)); err == nil && certs.KeyID(roots[0]) != key.ID {
			result.Root = roots[0].Subject.String()
		}
	}
	return result
}
