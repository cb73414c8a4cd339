// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podsigner

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	certificateslisters "k8s.io/client-go/listers/certificates/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/poddenials"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

const workers = 4

type requestSigner struct {
	client kubernetes.Interface
	signer *signing.PodSigner
	lister certificateslisters.PodCertificateRequestLister
	queue  workqueue.TypedRateLimitingInterface[cache.ObjectName]
}

func signRequests(ctx context.Context, client kubernetes.Interface, signer *signing.PodSigner, informer cache.SharedIndexInformer) {
	s := requestSigner{
		client: client, signer: signer, lister: certificateslisters.NewPodCertificateRequestLister(informer.GetIndexer()),
		queue: workqueue.NewTypedRateLimitingQueue(workqueue.NewTypedItemExponentialFailureRateLimiter[cache.ObjectName](minRetry, maxRetry)),
	}
	// This fails only if the informer has stopped, and then ctx is done.
	_, _ = informer.AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: s.enqueue, UpdateFunc: func(_, updated any) { s.enqueue(updated) }})
	var wg sync.WaitGroup
	for range workers {
		wg.Go(func() {
			for s.processNext(ctx) {
			}
		})
	}
	<-ctx.Done()
	s.queue.ShutDown()
	wg.Wait()
}

func (s requestSigner) enqueue(object any) {
	if request, ok := object.(*certificatesv1.PodCertificateRequest); ok && s.awaits(request) {
		s.queue.Add(cache.MetaObjectToName(request))
	}
}

func (s requestSigner) awaits(request *certificatesv1.PodCertificateRequest) bool {
	return request.Spec.SignerName == s.signer.Name() && poddenials.IsPending(request)
}

func (s requestSigner) processNext(ctx context.Context) bool {
	name, shutdown := s.queue.Get()
	if shutdown {
		return false
	}
	defer s.queue.Done(name)
	switch err := s.sync(ctx, name); {
	case ctx.Err() != nil:
		return false
	case err == nil, apierrors.IsNotFound(err):
		s.queue.Forget(name)
		return true
	case !apierrors.IsConflict(err):
		countAttempt(s.signer.Name(), resultError)
		klog.FromContext(ctx).Error(err, "Failed to sign PodCertificateRequest; retrying", "request", name)
	}
	s.queue.AddRateLimited(name)
	return true
}

// sync issues or denies a request. After any other error, it leaves the request pending so that it is retried. It never sets the
// Failed condition, because the kubelet does not retry a failed request.
func (s requestSigner) sync(ctx context.Context, name cache.ObjectName) error {
	request, err := s.lister.PodCertificateRequests(name.Namespace).Get(name.Name)
	if err != nil || !s.awaits(request) {
		return err
	}
	request = request.DeepCopy()
	status := &request.Status
	certificate, err := s.signer.Issue(request)
	if refusal, ok := errors.AsType[*signing.Refusal](err); ok {
		return s.complete(ctx, request, resultDenied, metav1.Condition{
			Type: certificatesv1.PodCertificateRequestConditionTypeDenied, Reason: refusal.Reason, Message: refusal.Message,
		})
	}
	if err != nil {
		return err
	}
	status.CertificateChain = string(certificate.Chain)
	status.NotBefore = &metav1.Time{Time: certificate.NotBefore}
	status.BeginRefreshAt = &metav1.Time{Time: certificate.BeginRefreshAt}
	status.NotAfter = &metav1.Time{Time: certificate.NotAfter}
	names := append([]string{certificate.ID}, certificate.DNSNames...)
	return s.complete(ctx, request, resultIssued, metav1.Condition{
		Type: certificatesv1.PodCertificateRequestConditionTypeIssued, Reason: "Issued",
		Message: fmt.Sprintf("CA %s issued a certificate for %s", s.signer.Authority(), strings.Join(names, ", ")),
	})
}

// complete writes the final condition and the rest of the status in one update, because the status is immutable afterwards.
func (s requestSigner) complete(ctx context.Context, request *certificatesv1.PodCertificateRequest, result string, condition metav1.Condition) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	condition.Status = metav1.ConditionTrue
	meta.SetStatusCondition(&request.Status.Conditions, condition)
	if _, err := s.client.CertificatesV1().PodCertificateRequests(request.Namespace).UpdateStatus(ctx, request, metav1.UpdateOptions{FieldManager: Name}); err != nil {
		return fmt.Errorf("setting the %s condition: %w", condition.Type, err)
	}
	countAttempt(s.signer.Name(), result)
	klog.FromContext(ctx).V(2).Info("Completed PodCertificateRequest", "request", klog.KObj(request), "result", result, "message", condition.Message)
	return nil
}
