// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"context"
	"errors"
	"sync"
	"time"

	"golang.org/x/time/rate"
	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"
)

const (
	initialRetryDelay = 200 * time.Millisecond
	maxRetryDelay     = 1000 * time.Second
	// retryRate (per second) and retryBurst limit the combined retry rate of all CSRs.
	retryRate  = 10
	retryBurst = 100
)

// ErrNotYet can be returned by Queue.Handle to retry a CSR with backoff, without logging an error.
var ErrNotYet = errors.New("not yet")

// Work is the argument of Queue.Handle. Its Noticed field is the time at which the CSR was first queued. Retries do not reset
// that time.
type Work struct {
	// CSR is shared with the informer cache, so copy it before modifying it.
	CSR     *certificatesv1.CertificateSigningRequest
	Noticed time.Time
}

// Queue calls a handler for each existing CSR, and again whenever a CSR changes. Only the Again field is optional.
type Queue struct {
	// Name is the controller's name, used in the workqueue metrics.
	Name string
	// Informer caches the CSRs. The caller starts it.
	Informer cache.SharedInformer
	// Concerns is a filter. The queue handles only the CSRs for which it returns true.
	Concerns func(*certificatesv1.CertificateSigningRequest) bool
	// Handle processes one CSR. It returns a delay after which the CSR is handled again, or zero to wait until the CSR changes. If
	// it returns an error, the CSR is retried with exponential backoff.
	Handle func(context.Context, Work) (again time.Duration, err error)
	// Workers is the number of concurrent calls to Handle. A CSR is handled by one worker at a time.
	Workers int
	// The Again channel triggers a resync. Whenever it receives a value, all CSRs are requeued.
	Again <-chan struct{}

	// restore, if set, replaces a cached summary that is not enough for Handle; see Summarize.
	restore func(context.Context, *certificatesv1.CertificateSigningRequest) (*certificatesv1.CertificateSigningRequest, error)
}

type run struct {
	*Queue
	queue workqueue.TypedRateLimitingInterface[string]

	mu sync.Mutex
	// firstQueued is the time at which each unfinished CSR was first queued, keyed by CSR name.
	firstQueued map[string]time.Time
}

// Run handles CSRs until ctx is canceled, and waits for its workers to stop. It can then be called again.
func (q *Queue) Run(ctx context.Context) {
	r := &run{Queue: q, firstQueued: map[string]time.Time{}, queue: workqueue.NewTypedRateLimitingQueueWithConfig(workqueue.NewTypedMaxOfRateLimiter(
		workqueue.NewTypedItemExponentialFailureRateLimiter[string](initialRetryDelay, maxRetryDelay),
		&workqueue.TypedBucketRateLimiter[string]{Limiter: rate.NewLimiter(retryRate, retryBurst)},
	), workqueue.TypedRateLimitingQueueConfig[string]{Name: q.Name})}
	registration, err := q.Informer.AddEventHandlerWithResyncPeriod(cache.ResourceEventHandlerFuncs{
		AddFunc: r.enqueue, UpdateFunc: func(_, updated any) { r.enqueue(updated) },
	}, 0)
	if err != nil {
		// Adding a handler fails only if the informer has stopped. That happens at shutdown, so ctx is about to be canceled.
		klog.FromContext(ctx).V(2).Info("Informer has stopped; not processing CertificateSigningRequests", "reason", err)
	} else {
		defer func() { _ = q.Informer.RemoveEventHandler(registration) }()
	}
	var workers sync.WaitGroup
	for range q.Workers {
		workers.Go(func() {
			for r.work(ctx) {
			}
		})
	}
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-q.Again:
			for _, object := range q.Informer.GetStore().List() {
				r.enqueue(object)
			}
		}
	}
	r.queue.ShutDown()
	workers.Wait()
}

func (r *run) enqueue(object any) {
	csr, ok := object.(*certificatesv1.CertificateSigningRequest)
	if !ok || !r.Concerns(csr) {
		return
	}
	r.mu.Lock()
	if _, known := r.firstQueued[csr.Name]; !known {
		r.firstQueued[csr.Name] = time.Now()
	}
	r.mu.Unlock()
	r.queue.Add(csr.Name)
}

func (r *run) forget(name string) {
	r.queue.Forget(name)
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.firstQueued, name)
}

// work handles the next CSR. It returns false when the queue has shut down.
func (r *run) work(ctx context.Context) bool {
	name, shutdown := r.queue.Get()
	if shutdown {
		return false
	}
	defer r.queue.Done(name)
	if ctx.Err() != nil {
		return true // drain the queue; the next Run lists the CSRs again
	}
	object, _, _ := r.Informer.GetStore().GetByKey(name) // an informer's store never fails
	csr, ok := object.(*certificatesv1.CertificateSigningRequest)
	if !ok || !r.Concerns(csr) {
		r.forget(name)
		return true
	}
	r.mu.Lock()
	firstQueued, known := r.firstQueued[name]
	r.mu.Unlock()
	if !known {
		firstQueued = time.Now()
	}
	again, err := r.handle(ctx, Work{CSR: csr, Noticed: firstQueued})
	if err == nil || apierrors.IsNotFound(err) {
		r.forget(name)
		if again > 0 {
			r.queue.AddAfter(name, again)
		}
		return true
	}
	// Do not log conflicts. They mean that another client updated the CSR first, and the informer will deliver that update.
	if !errors.Is(err, ErrNotYet) && !apierrors.IsConflict(err) && ctx.Err() == nil {
		klog.FromContext(ctx).Error(err, "Failed to sync CertificateSigningRequest; retrying", "csr", name)
	}
	r.queue.AddRateLimited(name)
	return true
}

func (r *run) handle(ctx context.Context, work Work) (again time.Duration, err error) {
	if r.restore != nil {
		if work.CSR, err = r.restore(ctx, work.CSR); err != nil || !r.Concerns(work.CSR) {
			return 0, err
		}
	}
	return r.Handle(ctx, work)
}

// StripManagedFields is an informer transform that drops managedFields. They make up a third of a CSR's size, and the controllers
// do not use them. If an update omits managedFields, the server keeps the stored ones.
func StripManagedFields(object any) (any, error) {
	if accessor, ok := object.(metav1.Object); ok {
		accessor.SetManagedFields(nil)
	}
	return object, nil
}
