// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package podsigner signs the host cluster's PodCertificateRequests and publishes the signers' CAs there as
// ClusterTrustBundles. The kubelet generates the keys, creates the requests and renews the certificates.
package podsigner

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/lasterror"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

// Name identifies the controller in user agents and managed fields.
const Name = "podcertificaterequest-signing-controller"

const (
	// minRetry and maxRetry bound the delay after a failure. A pod cannot start until its request is signed.
	minRetry       = 200 * time.Millisecond
	maxRetry       = time.Minute
	requestTimeout = 30 * time.Second
)

// Controller serves all pod signers. All fields are required.
type Controller struct {
	// Client connects to the host cluster.
	Client kubernetes.Interface
	// Service is the server's Service, which locates the record of denied pods.
	Service types.NamespacedName
	// Signers returns the current configuration, and Changed is signaled after each reload.
	Signers func() *signing.Signers
	Changed <-chan struct{}
	// Roots returns the roots of an authority. There are several during a rotation.
	Roots func(authority string) []*x509.Certificate
	// RecordLifetime stores that an authority signs with a lifetime, so that its key is not retired before its certificates expire.
	RecordLifetime func(ctx context.Context, authority string, lifetime time.Duration) error
}

// Run signs requests until ctx is done. Without pod signers it needs no permissions.
func (c Controller) Run(ctx context.Context) {
	for ctx.Err() == nil {
		// Restart all signers after a configuration reload. At startup, a signer publishes its CA before it signs any request.
		configCtx, cancel := context.WithCancel(ctx)
		var wg sync.WaitGroup
		if signers := c.Signers().PodSigners(); len(signers) > 0 {
			wg.Go(func() { c.serveAll(configCtx, signers) })
		} else {
			wg.Go(func() { c.countWaiting(configCtx) })
		}
		select {
		case <-ctx.Done():
		case <-c.Changed:
		}
		cancel()
		wg.Wait()
	}
}

func (c Controller) serveAll(ctx context.Context, signers []*signing.PodSigner) {
	var names []string
	for _, signer := range signers {
		names = append(names, signer.Name())
		initMetrics(signer.Name())
	}
	if !retry(ctx, c.checkHostAPIs, names...) {
		return
	}
	requests := newInformer(c.Client, names)
	var wg sync.WaitGroup
	for _, signer := range signers {
		wg.Go(func() { c.serve(ctx, signer, requests) })
	}
	wg.Go(func() { newMonitor(c.Client, c.Service, names).run(ctx, requests) })
	requests.RunWithContext(ctx)
	wg.Wait()
}

// countWaiting runs only the monitor, as soon as the server may watch the requests. That permission is optional, so its lack is no error.
func (c Controller) countWaiting(ctx context.Context) {
	for !c.may(ctx, "list") || !c.may(ctx, "watch") || c.checkHostAPIs(ctx) != nil {
		if !sleep.For(ctx, maxRetry) {
			return
		}
	}
	requests := newInformer(c.Client, nil)
	var wg sync.WaitGroup
	wg.Go(func() { newMonitor(c.Client, c.Service, nil).run(ctx, requests) })
	requests.RunWithContext(ctx)
	wg.Wait()
}

// may asks for a permission on all requests, because trying it would fill the audit log with refusals.
func (c Controller) may(ctx context.Context, verb string) bool {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	review, err := c.Client.AuthorizationV1().SelfSubjectAccessReviews().Create(ctx, &authorizationv1.SelfSubjectAccessReview{
		Spec: authorizationv1.SelfSubjectAccessReviewSpec{
			ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: verb, Group: certificatesv1.GroupName, Resource: "podcertificaterequests"},
		},
	}, metav1.CreateOptions{})
	return err == nil && review.Status.Allowed
}

func (c Controller) serve(ctx context.Context, signer *signing.PodSigner, requests cache.SharedIndexInformer) {
	logger := klog.FromContext(ctx).WithValues("signer", signer.Name())
	ctx = klog.NewContext(ctx, logger)
	if !retry(ctx, func(ctx context.Context) error { return c.publish(ctx, signer) }, signer.Name()) {
		return
	}
	if !retry(ctx, func(ctx context.Context) error {
		return c.RecordLifetime(ctx, signer.Authority(), signer.MaxDuration())
	}, signer.Name()) {
		return
	}
	logger.Info("Signing PodCertificateRequests", "clusterTrustBundle", bundleName(signer))
	var wg sync.WaitGroup
	wg.Go(func() { c.keepPublished(ctx, signer) })
	signRequests(ctx, c.Client, signer, requests)
	wg.Wait()
}

// retry repeats a step without which the named signers cannot issue, until it succeeds. It returns false if ctx is done first.
func retry(ctx context.Context, step func(context.Context) error, signers ...string) bool {
	var logged lasterror.Tracker
	for delay := minRetry; ; delay = min(2*delay, maxRetry) {
		err := step(ctx)
		if err == nil || ctx.Err() != nil {
			return err == nil
		}
		countError(signers)
		if logged.Changed(err) {
			klog.FromContext(ctx).Error(err, "Cannot issue pod certificates; retrying. CSRs are not affected")
		}
		if !sleep.For(ctx, delay) {
			return false
		}
	}
}

var errUnsupportedHost = errors.New("the cluster does not serve PodCertificateRequest and ClusterTrustBundle in certificates.k8s.io/v1: " +
	"podSigners need Kubernetes 1.37 or later, with both feature gates on and without a takeover of that group")

func (c Controller) checkHostAPIs(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	groupVersion := certificatesv1.SchemeGroupVersion.String()
	served, err := discovery.ToServerResourcesInterfaceWithContext(c.Client.Discovery()).ServerResourcesForGroupVersionWithContext(ctx, groupVersion)
	if apierrors.IsNotFound(err) {
		return errUnsupportedHost
	}
	if err != nil {
		return fmt.Errorf("discovering %s: %w", groupVersion, err)
	}
	for _, name := range []string{"podcertificaterequests", "clustertrustbundles"} {
		if !slices.ContainsFunc(served.APIResources, func(r metav1.APIResource) bool { return r.Name == name }) {
			return errUnsupportedHost
		}
	}
	return nil
}
