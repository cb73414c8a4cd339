// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// signerProbe finds out whether a CSR waits because its signer is unavailable, such as during a pause. The CSR does not show
// that, but a dry run of the equivalent CertificateIssuance does.
type signerProbe struct {
	// probed is the state of the CSR at the last dry run, or nil.
	probed *csr.State
	// unavailable is the server's reason, or empty.
	unavailable string
}

// update asks once for each state of the CSR, and then only while the signer is unavailable, because each dry run is audited.
func (p *signerProbe) update(ctx context.Context, g *Group, request *certificatesv1.CertificateSigningRequest) {
	state, _ := csr.StateOf(request)
	if g.pkiName == "" || (state != csr.Pending && state != csr.Unissued) {
		p.unavailable = ""
		return
	}
	if p.probed != nil && *p.probed == state && p.unavailable == "" {
		return
	}
	issuance := &pkiv1alpha1.CertificateIssuance{
		Name: request.Name,
		Spec: pkiv1alpha1.CertificateIssuanceSpec{
			Request: request.Spec.Request, SignerName: request.Spec.SignerName, Usages: request.Spec.Usages, ExpirationSeconds: request.Spec.ExpirationSeconds,
		},
	}
	err := g.pki.RESTClient().Post().Resource("certificateissuances").Param("dryRun", metav1.DryRunAll).
		WarningHandler(rest.NoWarnings{}).MaxRetries(0).Body(issuance).Do(ctx).Error()
	if ctx.Err() != nil {
		return
	}
	p.probed, p.unavailable = &state, ""
	if apierrors.IsServiceUnavailable(err) {
		p.unavailable = err.Error()
	}
}

// sentence returns the reason, to append to a message.
func (p *signerProbe) sentence() string {
	if p.unavailable == "" {
		return ""
	}
	return ". The server reports: " + p.unavailable
}
