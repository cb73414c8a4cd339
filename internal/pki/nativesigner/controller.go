// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package nativesigner serves the host cluster's own CertificateSigningRequests for the signers that have nativeRequests, and
// publishes their roots there. It runs the same approver and signer as for this server's CSRs. It has no cleaner, because
// kube-controller-manager deletes these CSRs.
package nativesigner

import (
	"context"
	"slices"
	"sync"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/pki/csr/approver"
	"github.com/pinnace-io/pinnace/internal/pki/csr/signer"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

// Name identifies the controller in user agents and managed fields.
const Name = "native-certificatesigningrequest-controller"

const (
	// selfApprovalGrace is far longer than a client needs between two requests, even if it is throttled.
	selfApprovalGrace = 30 * time.Second
	// resyncPeriod is the longest time until an edited ClusterTrustBundle is restored, or a CSR is retried after a failure.
	resyncPeriod   = time.Minute
	minRetry       = 200 * time.Millisecond
	requestTimeout = 30 * time.Second
)

// Controller serves the native CSRs of all signers. All fields are required.
type Controller struct {
	// Client connects to the host cluster. Selector limits the CSRs that are watched.
	Client   kubernetes.Interface
	Selector fields.Selector
	// Signers returns the current configuration, and Changed is signaled after each reload.
	Signers func() *signing.Signers
	Changed <-chan struct{}

	Bundles  *Bundles
	Recorder certrecords.Recorder
	Metrics  *csr.Metrics
}

// Run serves CSRs until ctx is done. While no signer has nativeRequests it makes no API calls, and so needs no permissions.
func (c Controller) Run(ctx context.Context, events record.EventBroadcaster) {
	for ctx.Err() == nil {
		if len(c.nativeSigners()) > 0 {
			c.serve(ctx, events)
			continue
		}
		select {
		case <-ctx.Done():
		case <-c.Changed:
		}
	}
}

func (c Controller) nativeSigners() []*signing.Signer {
	return slices.DeleteFunc(slices.Collect(c.Signers().All()), func(s *signing.Signer) bool { return !s.NativeRequests() })
}

// serve runs the approver and the signer, and keeps the trust bundles published. It returns when ctx is done or no signer has
// nativeRequests.
func (c Controller) serve(ctx context.Context, events record.EventBroadcaster) {
	logger := klog.FromContext(ctx).WithValues("group", certificatesv1.GroupName)
	logger.Info("Serving the cluster's own CSRs for signers with nativeRequests")
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, cancel := context.WithCancel(klog.NewContext(ctx, logger))
	defer cancel()

	informer := c.newInformer()
	defer c.Metrics.SetNativeSource(informer)()
	config := func(controller string, changed <-chan struct{}) csr.Config {
		return csr.Config{
			Requests: c.Client.CertificatesV1().CertificateSigningRequests(), Informer: informer, Native: true, Signers: c.Signers, Changed: changed,
			Metrics: c.Metrics, Events: csr.NewEvents(events.NewRecorder(scheme.Scheme, corev1.EventSource{Component: controller})),
		}
	}
	approveAgain, signAgain := make(chan struct{}, 1), make(chan struct{}, 1)
	approverConfig := approver.Config{
		Config: config(approver.Name, approveAgain), Reviews: c.Client.AuthorizationV1().SubjectAccessReviews(), SelfApprovalGrace: selfApprovalGrace,
	}
	signerConfig := config(signer.Name, signAgain)
	signerConfig.Requests = newRecordingClient(signerConfig, c.Bundles, c.Recorder)
	wg.Go(func() { informer.RunWithContext(ctx) })
	wg.Go(func() { approver.New(approverConfig).Run(ctx) })
	wg.Go(func() { signer.New(signerConfig).Run(ctx) })

	for retry := minRetry; ctx.Err() == nil && len(c.nativeSigners()) > 0; {
		delay := resyncPeriod
		if err := c.Bundles.publishAll(ctx); err == nil || ctx.Err() != nil {
			retry = minRetry
		} else {
			delay, retry = retry, min(2*retry, resyncPeriod)
			logger.Error(err, "Cannot publish the roots of a signer with nativeRequests; retrying. Its native CSRs wait; other CSRs are not affected")
		}
		// The queue's own backoff grows to many minutes, which would delay the recovery from an outage.
		signal(signAgain)
		select {
		case <-ctx.Done():
		case <-time.After(delay):
		case <-c.Changed:
			signal(approveAgain)
		}
	}
}

func signal(channel chan<- struct{}) {
	select {
	case channel <- struct{}{}:
	default: // already signaled
	}
}

// newInformer returns an informer that also has the CSRs of other signers, because a field selector cannot express a wildcard.
func (c Controller) newInformer() cache.SharedInformer {
	source := cache.NewListWatchFromClient(c.Client.CertificatesV1().RESTClient(), "certificatesigningrequests", metav1.NamespaceAll, c.Selector)
	informer := cache.NewSharedInformer(source, &certificatesv1.CertificateSigningRequest{}, 0)
	// The errors below are ignored, because these calls fail only if the informer has already been started.
	_ = informer.SetTransform(csr.StripManagedFields)
	_ = informer.SetWatchErrorHandlerWithContext(func(ctx context.Context, reflector *cache.Reflector, err error) {
		if !apierrors.IsForbidden(err) {
			cache.DefaultWatchErrorHandler(ctx, reflector, err)
			return
		}
		// The gauges cannot show the waiting CSRs, so count a failure for the alerts.
		for _, signer := range c.nativeSigners() {
			c.Metrics.Failed(signer, err)
		}
		klog.FromContext(ctx).Error(err, "Cannot watch the cluster's own CSRs; grant the permissions that nativeRequests needs. Other CSRs are not affected")
	})
	return informer
}
