// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/x509"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
)

func (o Options) writeCertificate(ctx context.Context, files certfiles.Set, chain []*x509.Certificate) error {
	if len(chain) > 1 && !files.HoldsChain() {
		o.Report("Warning: %s is in DER form, which cannot hold the intermediate CA %s", files.Certificate(), chain[1].Subject)
	}
	return files.WriteCertificate(ctx, chain, o.warn)
}

func (o Options) saveIssued(ctx context.Context, files certfiles.Set, got issued, request *x509.CertificateRequest) {
	o.warnIfUnsaved(files.UpdateState(ctx, got.chain[0], func(state *certfiles.State) {
		state.SignerName, state.Request, state.Duration = o.Signer, requestHash(request), &got.duration
	}))
	o.warnIfUnsaved(files.SetPending(ctx, certfiles.Pending{}))
}

// warnIfUnsaved reports a failure to write the state file. Such a failure must not stop a renewal.
func (o Options) warnIfUnsaved(err error) {
	if err != nil {
		o.Report("Warning: cannot save the state for later runs: %v", err)
	}
}

func requestHash(request *x509.CertificateRequest) string {
	return certs.Hash(request.RawTBSCertificateRequest)
}
