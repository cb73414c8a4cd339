// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signer

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/cert"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/printable"
)

// Name is the controller's name in kube-controller-manager.
const Name = "certificatesigningrequest-signing-controller"

// workers is the number of CSRs that are signed concurrently. Each CSR needs two writes, and concurrent writes share one fsync.
const workers = 8

// A CA whose key is in a device gets at most workersPerDevice workers, so that a slow one cannot hold up the other CAs. Its
// other CSRs come back after about deviceWait.
const (
	workersPerDevice = 2
	deviceWait       = 100 * time.Millisecond
)

// maxRecentUpdates covers several seconds of informer lag at the highest signing rate.
const maxRecentUpdates = 1000

// Controller signs CSRs.
type Controller struct {
	config csr.Config
	// latest overlays the informer's cache with the CSRs that this controller has just updated.
	latest cache.MutationCache
	// deviceWorkers maps the name of a CA to a *semaphore.Weighted.
	deviceWorkers sync.Map
}

// New returns a controller. Call Run to start it.
func New(config csr.Config) *Controller { return &Controller{config: config} }

// Run processes CSRs until ctx is canceled, and waits for its workers to stop. It can then be called again.
func (c *Controller) Run(ctx context.Context) {
	c.latest = cache.NewIntegerResourceVersionMutationCacheWithOptions(klog.FromContext(ctx), c.config.Informer.GetStore(),
		cache.MutationCacheOptions{MaxCacheSize: maxRecentUpdates})
	queue := c.config.Queue(Name, csr.Unissued)
	queue.Handle, queue.Workers = c.handle, workers
	queue.Run(ctx)
}

func unissued(request *certificatesv1.CertificateSigningRequest) bool {
	state, _ := csr.StateOf(request)
	return state == csr.Unissued
}

// handle signs a CSR or marks it as failed. The update is conditional on the resourceVersion, so if two signers race,
// only one certificate is ever published.
func (c *Controller) handle(ctx context.Context, work csr.Work) (time.Duration, error) {
	request := work.CSR
	// A CSR can be queued again before the informer shows its certificate. Signing it again could record a second certificate.
	latest, _, _ := c.latest.GetByKey(request.Name) // an informer's store never fails
	if latest, ok := latest.(*certificatesv1.CertificateSigningRequest); !ok || !unissued(latest) {
		return 0, nil
	}
	signer := c.config.Signers().Find(request.Spec.SignerName)
	if signer == nil {
		c.config.Events.Eventf(request, corev1.EventTypeNormal, "WaitingForSigner", "Signer %s is not configured; waiting for an external signer", request.Spec.SignerName)
		return 0, nil
	}
	if signer.HasExternalKey() {
		stored, _ := c.deviceWorkers.LoadOrStore(signer.Authority(), semaphore.NewWeighted(workersPerDevice))
		slots := stored.(*semaphore.Weighted)
		if !slots.TryAcquire(1) {
			return wait.Jitter(deviceWait, 1), nil
		}
		defer slots.Release(1)
	}
	result, err := signer.Issue(request)
	var refusal *signing.Refusal
	switch {
	case errors.As(err, &refusal):
		return 0, c.refuse(ctx, request, signer, refusal)
	case err != nil:
		c.config.Metrics.Failed(signer, err)
		c.config.Events.Eventf(request, corev1.EventTypeWarning, "SigningFailed", "Signer %s failed and will retry: %v", signer.Name(), err)
		return 0, fmt.Errorf("signing: %w", err)
	}
	return 0, c.issue(ctx, work, signer, result)
}

func (c *Controller) issue(ctx context.Context, work csr.Work, signer *signing.Signer, result signing.Result) error {
	issued := work.CSR.DeepCopy()
	issued.Status.Certificate = result.Chain
	issued, err := c.config.Requests.UpdateStatus(ctx, issued, metav1.UpdateOptions{})
	if apierrors.IsRequestEntityTooLargeError(err) {
		return c.refuse(ctx, work.CSR, signer, &signing.Refusal{
			Reason: signing.RefusalReason, Message: "the CSR has no room for its certificate: " + err.Error(),
		})
	}
	if err != nil {
		return fmt.Errorf("updating status.certificate: %w", err)
	}
	c.latest.Mutation(issued)
	// Report the stored certificate. For a native CSR, it can be the one that an earlier attempt recorded.
	leaf, err := leafOf(issued.Status.Certificate)
	if err != nil {
		return fmt.Errorf("reading the stored certificate: %w", err)
	}
	c.config.Metrics.Issued(signer, leaf, time.Since(work.Noticed))
	c.config.Events.Eventf(work.CSR, corev1.EventTypeNormal, "Issued", "CA %s issued certificate %x, which expires at %s",
		signer.Authority(), leaf.SerialNumber, printable.Time(leaf.NotAfter))
	if result.DroppedNames != "" {
		c.config.Events.Eventf(work.CSR, corev1.EventTypeWarning, "NamesDropped", "The certificate omits names that signer %s does not allow: %s", signer.Name(), result.DroppedNames)
	}
	return nil
}

func leafOf(chain []byte) (*x509.Certificate, error) {
	certificates, err := cert.ParseCertsPEM(chain)
	if err != nil {
		return nil, err
	}
	return certificates[0], nil
}

func (c *Controller) refuse(ctx context.Context, csr *certificatesv1.CertificateSigningRequest, signer *signing.Signer, refusal *signing.Refusal) error {
	refused := csr.DeepCopy()
	refused.Status.Conditions = append(refused.Status.Conditions, certificatesv1.CertificateSigningRequestCondition{
		Type: certificatesv1.CertificateFailed, Status: corev1.ConditionTrue, Reason: refusal.Reason, Message: refusal.Message,
	})
	if _, err := c.config.Requests.UpdateStatus(ctx, refused, metav1.UpdateOptions{}); err != nil {
		return fmt.Errorf("setting the Failed condition (%s): %w", refusal.Message, err)
	}
	c.config.Metrics.Failed(signer, refusal)
	c.config.Events.Eventf(csr, corev1.EventTypeWarning, refusal.Reason, "Signer %s refused the request: %s", signer.Name(), refusal.Message)
	return nil
}
