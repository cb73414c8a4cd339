// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificaterequests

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
	// After a failure the next try comes soon, and then more and more rarely, as upstream has it.
	firstRetry, lastRetry = 200 * time.Millisecond, 1000 * time.Second
	// All repetitions together are limited as well, for the day on which everything fails.
	retryRate, retryBurst = 10, 100
)

// ErrNotYet marks that nothing is wrong with a request, but that it has to be looked at again: it's no error that anybody must hear of.
var ErrNotYet = errors.New("not yet")

// Work is one request, and when it was noticed that there is something to do about it.
type Work struct {
	// CSR belongs to the informer: copy it before you change it.
	CSR     *certificatesv1.CertificateSigningRequest
	Noticed time.Time
}

// Queue leads requests to a controller: all that there are when it starts, and then those that change. All fields are required.
type Queue struct {
	// Name is that of the controller, for the metrics of queues.
	Name string
	// Informer has the requests. Its owner starts it.
	Informer cache.SharedInformer
	// Concerns tells which requests there may be something to do about.
	Concerns func(*certificatesv1.CertificateSigningRequest) bool
	// Handle does it. It returns when to look at the request again, zero for when it changes. After an error that is sooner, and then more and
	// more rarely.
	Handle func(context.Context, Work) (again time.Duration, err error)
	// Workers are how many requests are handled at the same time, each by one of them.
	Workers int
	// Again, when something is sent to it, has all requests looked at anew.
	Again <-chan struct{}
}

// run is a queue at work.
type run struct {
	*Queue
	queue workqueue.TypedRateLimitingInterface[string]

	mu sync.Mutex
	// noticed are the times of requests that aren't done, by name.
	noticed map[string]time.Time
}

// Run works until ctx ends, and returns when nothing is left running. It may be called again then.
func (q *Queue) Run(ctx context.Context) {
	r := &run{Queue: q, noticed: map[string]time.Time{}, queue: workqueue.NewTypedRateLimitingQueueWithConfig(workqueue.NewTypedMaxOfRateLimiter(
		workqueue.NewTypedItemExponentialFailureRateLimiter[string](firstRetry, lastRetry),
		&workqueue.TypedBucketRateLimiter[string]{Limiter: rate.NewLimiter(retryRate, retryBurst)},
	), workqueue.TypedRateLimitingQueueConfig[string]{Name: q.Name})}
	registration, err := q.Informer.AddEventHandlerWithResyncPeriod(cache.ResourceEventHandlerFuncs{
		AddFunc: r.notice, UpdateFunc: func(_, now any) { r.notice(now) },
	}, 0)
	if err != nil {
		// The informer has ended, and so will ctx.
		klog.FromContext(ctx).V(2).Info("Informer has stopped; not processing CertificateSigningRequests", "reason", err)
	} else {
		defer func() { _ = q.Informer.RemoveEventHandler(registration) }()
	}
	var working sync.WaitGroup
	for range q.Workers {
		working.Go(func() {
			for r.work(ctx) {
			}
		})
	}
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-q.Again:
			for _, object := range q.Informer.GetStore().List() {
				r.notice(object)
			}
		}
	}
	r.queue.ShutDown()
	working.Wait()
}

func (r *run) notice(object any) {
	csr, ok := object.(*certificatesv1.CertificateSigningRequest)
	if !ok || !r.Concerns(csr) {
		return
	}
	r.mu.Lock()
	if _, known := r.noticed[csr.Name]; !known {
		r.noticed[csr.Name] = time.Now()
	}
	r.mu.Unlock()
	r.queue.Add(csr.Name)
}

// forget ends the count of failures, and the time, of a request.
func (r *run) forget(name string) {
	r.queue.Forget(name)
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.noticed, name)
}

// work takes the next request. It returns false when there will be none.
func (r *run) work(ctx context.Context) bool {
	name, ended := r.queue.Get()
	if ended {
		return false
	}
	defer r.queue.Done(name)
	if ctx.Err() != nil {
		return true // the rest is for the next one to do
	}
	object, _, _ := r.Informer.GetStore().GetByKey(name) // a store of an informer has no errors
	csr, ok := object.(*certificatesv1.CertificateSigningRequest)
	if !ok || !r.Concerns(csr) {
		r.forget(name)
		return true
	}
	r.mu.Lock()
	noticed, known := r.noticed[name]
	r.mu.Unlock()
	if !known {
		noticed = time.Now()
	}
	again, err := r.Handle(ctx, Work{CSR: csr, Noticed: noticed})
	if err == nil || apierrors.IsNotFound(err) {
		r.forget(name)
		if again > 0 {
			r.queue.AddAfter(name, again)
		}
		return true
	}
	// A conflict is another writer's success, and the informer will tell of it.
	if !errors.Is(err, ErrNotYet) && !apierrors.IsConflict(err) && ctx.Err() == nil {
		klog.FromContext(ctx).Error(err, "Failed to sync CertificateSigningRequest; retrying", "csr", name)
	}
	r.queue.AddRateLimited(name)
	return true
}

// WithoutManagers is a transform for the informer: nobody here reads who has set which field, and that's a third of a request. The server keeps
// what it has when an update comes without.
func WithoutManagers(object any) (any, error) {
	if accessor, ok := object.(metav1.Object); ok {
		accessor.SetManagedFields(nil)
	}
	return object, nil
}
