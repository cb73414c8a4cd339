// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package nativesigner

import (
	"context"
	"crypto/x509"
	"fmt"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	certificatesclient "k8s.io/client-go/kubernetes/typed/certificates/v1"
	"k8s.io/client-go/util/cert"
	"k8s.io/utils/lru"

	"github.com/pinnace-io/pinnace/internal/etcd/sizelimit"
	"github.com/pinnace-io/pinnace/internal/pki/csr"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

const (
	// maxAttempts is the number of CSRs for which a certificate is kept for a retry.
	maxAttempts = 1000
	// finishTimeout is how long an update may continue after the leadership ends. If it were abandoned after its record is written,
	// the next leader would record a second certificate. The CSR's resourceVersion keeps two leaders from both storing one.
	finishTimeout = 2 * time.Second
)

// recordingClient is the signer's client. It sends a certificate to the host only after its roots are published and its record is
// stored. For this server's own CSRs, the /status endpoint writes the record.
type recordingClient struct {
	certificatesclient.CertificateSigningRequestInterface
	config   csr.Config
	bundles  *Bundles
	recorder certrecords.Recorder
	// attempts maps the UID of a CSR to its *attempt. The queue never handles a CSR in two workers at once.
	attempts *lru.Cache
}

// attempt is a certificate that is not known to be in its CSR. The record of a failed attempt cannot be deleted, because the host
// may have stored or logged the certificate. Retries send the same certificate instead, so that they add no records.
type attempt struct {
	chain []byte
	leaf  *x509.Certificate
	// The certificate is reused only by the same signer, which each reload and CA change replaces, and only until reuseUntil.
	signer     *signing.Signer
	reuseUntil time.Time
	recorded   bool
}

func newRecordingClient(config csr.Config, bundles *Bundles, recorder certrecords.Recorder) *recordingClient {
	return &recordingClient{CertificateSigningRequestInterface: config.Requests, config: config, bundles: bundles, recorder: recorder, attempts: lru.New(maxAttempts)}
}

// UpdateStatus stores a certificate or a Failed condition, and reports why it could not.
func (c *recordingClient) UpdateStatus(
	ctx context.Context, request *certificatesv1.CertificateSigningRequest, options metav1.UpdateOptions,
) (updated *certificatesv1.CertificateSigningRequest, err error) {
	signer := c.config.Signers().FindNative(request.Spec.SignerName)
	if signer == nil {
		return nil, fmt.Errorf("%w: a reload has turned nativeRequests off", csr.ErrNotYet)
	}
	if len(request.Status.Certificate) > 0 && !fitsInEtcd(request) {
		return nil, apierrors.NewRequestEntityTooLargeError("the object would exceed etcd's default size limit of 1.5 MiB")
	}
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), requestTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(finishTimeout, cancel) })()
	if len(request.Status.Certificate) > 0 {
		request = request.DeepCopy()
		request.Status.Certificate, err = c.prepare(limited, signer, request)
	}
	if err == nil {
		updated, err = c.CertificateSigningRequestInterface.UpdateStatus(limited, request, options)
	}
	switch {
	case err == nil, apierrors.IsNotFound(err):
		c.attempts.Remove(request.UID)
	case !apierrors.IsConflict(err) && ctx.Err() == nil:
		c.config.Metrics.Failed(signer, err)
		c.config.Events.Eventf(request, corev1.EventTypeWarning, "SigningFailed", "Signer %s failed and will retry: %v", signer.Name(), err)
	}
	return updated, err
}

// fitsInEtcd is checked before the certificate is recorded, because the host only responds with 500, as it does if the outcome
// is unknown.
func fitsInEtcd(csr *certificatesv1.CertificateSigningRequest) bool {
	// The transaction has the key three times. The margin is for the rest of it, and for encryption at rest.
	const margin = 4 << 10
	return csr.Size()+3*len(csr.Name)+margin <= sizelimit.DefaultBytes
}

// prepare returns the recorded chain to store in a CSR: the one in its status, or that of an earlier attempt.
func (c *recordingClient) prepare(ctx context.Context, signer *signing.Signer, csr *certificatesv1.CertificateSigningRequest) ([]byte, error) {
	if err := c.bundles.ensure(ctx, signer); err != nil {
		return nil, fmt.Errorf("%v", err) //nolint:errorlint // the caller would assume that an error such as NotFound refers to the CSR
	}
	cached, _ := c.attempts.Get(csr.UID)
	a, found := cached.(*attempt)
	if now := time.Now(); !found || a.signer != signer || !now.Before(a.reuseUntil) {
		chain, err := cert.ParseCertsPEM(csr.Status.Certificate)
		if err != nil {
			return nil, err
		}
		// Reuse the certificate for a quarter of its lifetime, so that the client gets most of what it requested.
		a = &attempt{chain: csr.Status.Certificate, leaf: chain[0], signer: signer, reuseUntil: now.Add(chain[0].NotAfter.Sub(now) / 4)}
		c.attempts.Add(csr.UID, a)
	}
	if a.recorded {
		// Do not record it again: if the key check failed, that would delete the record of a certificate that the host may have.
		return a.chain, c.recorder.CheckKey(ctx, a.leaf)
	}
	if err := c.recorder.RecordNative(ctx, a.leaf, csr); err != nil {
		return nil, err
	}
	a.recorded = true
	return a.chain, nil
}
