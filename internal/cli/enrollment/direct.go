// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"errors"
	"fmt"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/sleep"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// issuanceFor returns the CertificateIssuance that is equivalent to a CSR.
func (o Options) issuanceFor(csr *certificatesv1.CertificateSigningRequest) *pkiv1alpha1.CertificateIssuance {
	return &pkiv1alpha1.CertificateIssuance{
		Name: csr.Name,
		Spec: pkiv1alpha1.CertificateIssuanceSpec{
			Request: csr.Spec.Request, SignerName: csr.Spec.SignerName, Usages: csr.Spec.Usages, ExpirationSeconds: csr.Spec.ExpirationSeconds,
			RequireApprovalRule: !o.Approve,
		},
	}
}

// issueDirectly gets the certificate that a CSR asks for in one request, without creating the CSR.
func (o Options) issueDirectly(ctx context.Context, group *caclient.Group, csr *certificatesv1.CertificateSigningRequest) (issued, error) {
	status, err := group.Issue(ctx, o.issuanceFor(csr), metav1.CreateOptions{})
	if _, refused := errors.AsType[*caclient.RefusedError](err); refused || caclient.IsDeclined(err) {
		return issued{}, err
	} else if err != nil {
		return issued{}, fmt.Errorf("%w: %w", errNoResponse, err)
	}
	chain, err := cert.ParseCertsPEM(status.Certificate)
	if err != nil {
		return issued{}, fmt.Errorf("the certificate from signer %s is invalid: %w", o.Signer, err)
	}
	return issued{chain: chain, selfRenewal: status.SelfRenewal}, nil
}

// issueWithoutLogin is issueDirectly for a client that cannot fall back to a CSR. It retries briefly if a replica cannot sign yet.
func (o Options) issueWithoutLogin(ctx context.Context, group *caclient.Group, csr *certificatesv1.CertificateSigningRequest) (issued, error) {
	const lastDelay = 4 * time.Second
	for delay := time.Second; ; delay *= 2 {
		got, err := o.issueDirectly(ctx, group, csr)
		if !apierrors.IsServiceUnavailable(err) || delay > lastDelay || caclient.InAttempt(ctx) {
			return got, err
		}
		o.Report("Retrying in %s: %v", delay, err)
		sleep.For(ctx, delay)
	}
}

// errNoResponse means that the server may or may not have issued the certificate, so its key must be kept.
var errNoResponse = errors.New("the request for the certificate got no response")
