// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/x509"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/certs"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
)

// MayListRecords reports whether the user may list IssuedCertificates, which IssuedFor requires.
func (g *Group) MayListRecords(ctx context.Context) bool {
	if g.pki == nil {
		return false
	}
	_, err := g.pki.IssuedCertificates().List(ctx, metav1.ListOptions{Limit: 1})
	return err == nil
}

// IssuedFor returns the certificate that the given signer issued for the CSR with the given UID, or nil if there is none. It
// scans the IssuedCertificates to find it.
func (g *Group) IssuedFor(ctx context.Context, signer string, uid types.UID) (*x509.Certificate, error) {
	if g.pki == nil {
		return nil, nil
	}
	records := certrecords.Client{API: g.pki.IssuedCertificates()}
	for record, err := range records.Scan(ctx, fields.OneTermEqualSelector("spec.signerName", signer)) {
		if err != nil {
			return nil, fmt.Errorf("reading the records of issued certificates: %w", err)
		}
		if record.Spec.Request.UID == uid && len(record.Spec.Certificate) > 0 {
			return certs.ParseStored(record.Spec.Certificate)
		}
	}
	return nil, nil
}
