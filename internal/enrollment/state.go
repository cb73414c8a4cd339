// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/x509"

	"github.com/pinnace-io/pinnace/internal/certfiles"
	"github.com/pinnace-io/pinnace/internal/certid"
)

// saveIssued records where the certificate that was just written came from.
func (o Options) saveIssued(ctx context.Context, files certfiles.Set, certificate *x509.Certificate, request *x509.CertificateRequest) {
	o.warnIfUnsaved(files.UpdateState(ctx, certificate, func(state *certfiles.State) {
		state.SignerName, state.Request = o.Signer, requestHash(request)
	}))
}

// warnIfUnsaved keeps a state file that cannot be written from stopping a renewal.
func (o Options) warnIfUnsaved(err error) {
	if err != nil {
		o.Report("Warning: cannot save the state for later runs: %v", err)
	}
}

func requestHash(request *x509.CertificateRequest) string {
	return certid.Hash(request.RawTBSCertificateRequest)
}
