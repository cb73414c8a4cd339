// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/kube/serveruser"
	"github.com/pinnace-io/pinnace/internal/process/gctuner"
)

const (
	// Requests for objects of up to smallBytes are limited only by API Priority and Fairness.
	smallBytes = 8 << 10
	// readCopies and writeCopies estimate how many copies of an object are in memory at the peak of a read or a write request.
	readCopies  = 5
	writeCopies = 12
	// maxBodyBytes is the size that is assumed for a request body of unknown length.
	maxBodyBytes = 3 << 20
	// queuedBodyBytes is how much of a request body the HTTP/2 server buffers while the request is queued.
	queuedBodyBytes = 256 << 10
	queueTimeout    = 15 * time.Second
)

// These budgets are fractions of the Go memory limit, in millionths. They are not in bytes, because the limit can change.
const (
	whole             = 1_000_000
	requestsShare     = whole / 5
	userRequestsShare = requestsShare / 2
	userQueueShare    = whole / 32
	userWatchesShare  = whole / 4
	storeWatchesShare = whole * 2 / 5
)

func shareOf(bytes int64) int64 { return max(bytes/max(gctuner.Limit()/whole, 1), 1) }

// account tracks the memory that one user's requests and watches use.
type account struct {
	requests, storeReads *semaphore.Weighted
	queued, watches      *semaphore.Weighted
	openWatches          atomic.Int64
	// references counts the requests that use this account. It is guarded by accounts.mu.
	references int
}

// accounts holds one account for each user who has a request in flight.
type accounts struct {
	mu     sync.Mutex
	byUser map[string]*account
}

func (a *accounts) open(user string) *account {
	a.mu.Lock()
	defer a.mu.Unlock()
	found := a.byUser[user]
	if found == nil {
		found = &account{
			requests: semaphore.NewWeighted(userRequestsShare), storeReads: semaphore.NewWeighted(userRequestsShare), queued: semaphore.NewWeighted(userQueueShare), watches: semaphore.NewWeighted(userWatchesShare),
		}
		a.byUser[user] = found
	}
	found.references++
	return found
}

func (a *accounts) close(user string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.byUser[user].references--
	if a.byUser[user].references == 0 {
		delete(a.byUser, user)
	}
}

// requestState passes information about a list or watch from the filter to the storage.
type requestState struct {
	account *account
	format  listFormat
	// responseBytes is the memory that is reserved for encoding the list response.
	responseBytes atomic.Int64
}

type requestKey struct{}

// Filter limits the memory of requests in flight and of watches. It must run after authorization.
func (g *Guard) Filter(next http.Handler, s runtime.NegotiatedSerializer) http.Handler {
	if g.memory == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		info, hasInfo := request.RequestInfoFrom(r.Context())
		user, hasUser := request.UserFrom(r.Context())
		if !hasInfo || !hasUser || !info.IsResourceRequest {
			next.ServeHTTP(w, r)
			return
		}
		if serveruser.In(r.Context()) {
			release, err := g.admitOwnRequest(r.Context(), info)
			if err != nil {
				responsewriters.ErrorNegotiated(err, s, schema.GroupVersion{Version: "v1"}, w, r)
				return
			}
			defer release()
			next.ServeHTTP(w, r)
			return
		}
		state := &requestState{account: g.accounts.open(user.GetName())}
		defer g.accounts.close(user.GetName())
		admit := g.admitRequest
		if info.Verb == "watch" {
			admit = g.admitWatch
		}
		release, err := admit(r, info, state.account)
		if err != nil {
			// Close the connection, because an idle connection uses as much memory as the rejected watch would.
			if info.Verb == "watch" {
				w.Header().Set("Connection", "close")
			}
			responsewriters.ErrorNegotiated(err, s, schema.GroupVersion{Version: "v1"}, w, r)
			return
		}
		defer release()
		r = r.WithContext(context.WithValue(r.Context(), requestKey{}, state))
		if info.Verb == "list" || info.Verb == "deletecollection" {
			state.format = chooseFormat(r, s)
			defer func() { g.memory.release(state.responseBytes.Swap(0), 0) }()
		}
		next.ServeHTTP(w, r)
	})
}

// admitRequest waits until a request fits in both the user's and the server's memory budget. It applies to requests that may
// involve a large object.
func (g *Guard) admitRequest(r *http.Request, info *request.RequestInfo, user *account) (release func(), _ error) {
	body, copies := r.ContentLength, int64(writeCopies)
	if r.Method == http.MethodGet {
		body, copies = 0, readCopies
	} else if body < 0 {
		body = max(maxBodyBytes, g.MaxBodyBytes)
	}
	size := min(body, max(maxBodyBytes, g.MaxBodyBytes))
	if largest, ok := g.largestSizes.Load(schema.GroupResource{Group: info.APIGroup, Resource: info.Resource}); ok && info.Verb != "create" {
		size = max(size, largest.(*atomic.Int64).Load())
	}
	size = max(size, g.storeObjectBytes(info))
	if size <= smallBytes {
		return func() {}, nil
	}
	if body > 0 {
		buffered := min(shareOf(min(body, queuedBodyBytes)), userQueueShare)
		if !user.queued.TryAcquire(buffered) {
			return nil, tooManyRequests()
		}
		defer user.queued.Release(buffered)
	}
	if r.Method == http.MethodGet && g.storeObjectBytes(info) > 0 {
		return acquire(r.Context(), copies*size, user.storeReads, g.storeReads)
	}
	return acquire(r.Context(), copies*size, user.requests, g.requests)
}

// acquire waits until it can reserve size bytes from each of the memory budgets.
func acquire(ctx context.Context, size int64, budgets ...*semaphore.Weighted) (release func(), _ error) {
	ctx, cancel := context.WithTimeout(ctx, queueTimeout)
	defer cancel()
	share := min(shareOf(size), userRequestsShare)
	releaseFrom := func(acquired []*semaphore.Weighted) {
		for _, budget := range acquired {
			budget.Release(share)
		}
	}
	for i, budget := range budgets {
		if err := budget.Acquire(ctx, share); err != nil {
			releaseFrom(budgets[:i])
			return nil, tooManyRequests()
		}
	}
	return func() { releaseFrom(budgets) }, nil
}

func tooManyRequests() error {
	return apierrors.NewTooManyRequests("too many concurrent requests for large objects to stay within "+gctuner.DescribeLimit(), 1)
}
