// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/x509"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
)

// savePending records the CSR in the state file, so that a later run can find its certificate even after the CSR is deleted.
func (o Options) savePending(ctx context.Context, order order, csr *certificatesv1.CertificateSigningRequest) {
	if order.files != "" {
		o.warnIfUnsaved(order.files.SetPending(ctx, certfiles.Pending{Order: o.csrName(order, 0), Name: csr.Name, UID: string(csr.UID)}))
	}
}

// fromRecord recovers a certificate from its IssuedCertificate record if the CSR of an earlier run has been deleted. The chain is nil
// if there is no usable certificate.
func (o Options) fromRecord(ctx context.Context, group *caclient.Group, order order) (issued, error) {
	if order.files == "" {
		return issued{}, nil
	}
	pending := order.files.Pending()
	if pending.Order != o.csrName(order, 0) {
		return issued{}, nil
	}
	csr, err := group.CSRs().Get(ctx, pending.Name, metav1.GetOptions{})
	if (err == nil && string(csr.UID) == pending.UID) || (err != nil && !apierrors.IsNotFound(err)) {
		return issued{}, err
	}
	leaf, err := group.IssuedFor(ctx, o.Signer, types.UID(pending.UID))
	if apierrors.IsForbidden(err) {
		o.Report("CSR %s of an earlier run no longer exists", pending.Name)
		return issued{}, nil
	}
	if leaf == nil {
		return issued{}, err
	}
	got := issued{csr: pending.Name, chain: []*x509.Certificate{leaf}, fromEarlierRun: true}
	// An IssuedCertificate does not include intermediate CAs. Reuse the previous certificate's intermediate CAs if one of them
	// signed the new certificate.
	if caclient.RootOf(got.chain, order.intermediates) != nil {
		got.chain = append(got.chain, order.intermediates...)
	}
	mayLackIssuer := len(order.roots) == 0 && len(order.intermediates) > 0 && len(got.chain) == 1
	if mayLackIssuer || isUntrusted(got.chain, order.roots) || time.Now().After(leaf.NotAfter) {
		o.Report("The certificate of the deleted CSR %s has expired, or does not chain to the signer's roots", pending.Name)
		return issued{fromEarlierRun: true}, nil
	}
	o.Report("Using the certificate that was issued for the deleted CSR %s", pending.Name)
	return got, nil
}
