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

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/memory"
)

const (
	// Requests for objects of up to smallBytes are limited only by API Priority and Fairness.
	smallBytes = 8 << 10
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

func shareOf(bytes int64) int64 { return max(bytes/max(memory.Limit()/whole, 1), 1) }

// account tracks the memory that one user's requests and watches use.
type account struct {
	requests, storeReads   *semaphore.Weighted
	items, queued, watches *semaphore.Weighted
	openWatches            atomic.Int64
	// references counts the requests that use this account. It is guarded by accounts.mu.
	references int
}

// accountName names a user, or a resource that the server itself writes.
type accountName struct {
	user        string
	ownResource schema.GroupResource
}

// accounts holds the accounts that have a request in flight.
type accounts struct {
	mu     sync.Mutex
	byName map[accountName]*account
}

func (a *accounts) open(name accountName) *account {
	a.mu.Lock()
	defer a.mu.Unlock()
	found := a.byName[name]
	if found == nil {
		found = &account{
			requests: semaphore.NewWeighted(userRequestsShare), storeReads: semaphore.NewWeighted(userRequestsShare),
			items: semaphore.NewWeighted(userRequestsShare), queued: semaphore.NewWeighted(userQueueShare), watches: semaphore.NewWeighted(userWatchesShare),
		}
		a.byName[name] = found
	}
	found.references++
	return found
}

func (a *accounts) close(name accountName) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.byName[name].references--
	if a.byName[name].references == 0 {
		delete(a.byName, name)
	}
}

// requestState passes information about a request from the filter to the storage.
type requestState struct {
	account *account
	info    *request.RequestInfo
	// format is a function, because most requests never need it.
	format func() responseFormat
	items  reservation
	// responseBytes is the memory that is reserved for encoding the list response.
	responseBytes atomic.Int64
}

type requestKey struct{}

// Filter limits the items in request bodies, and the memory of requests in flight and of watches. It must run after authorization.
func (g *Guard) Filter(next http.Handler, s runtime.NegotiatedSerializer) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		info, hasInfo := request.RequestInfoFrom(r.Context())
		switch {
		case !hasInfo || !info.IsResourceRequest:
		case g.memory != nil:
			g.serveWithinLimit(w, r, info, next, s)
			return
		case hasBody(r) && !requestctx.HasServerUser(r.Context()):
			r = r.WithContext(r.Context())
			if err := g.admitBody(r, nil); err != nil {
				refuse(w, r, err, s)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

func hasBody(r *http.Request) bool {
	return r.Method != http.MethodGet && r.Body != nil && r.Body != http.NoBody
}

func refuse(w http.ResponseWriter, r *http.Request, err error, s runtime.NegotiatedSerializer) {
	responsewriters.ErrorNegotiated(err, s, schema.GroupVersion{Version: "v1"}, w, r)
}

func (g *Guard) serveWithinLimit(w http.ResponseWriter, r *http.Request, info *request.RequestInfo, next http.Handler, s runtime.NegotiatedSerializer) {
	user, hasUser := request.UserFrom(r.Context())
	if !hasUser || (requestctx.IsServerUser(user) && r.Method == http.MethodGet) {
		next.ServeHTTP(w, r)
		return
	}
	state := &requestState{info: info, items: reservation{guard: g, own: requestctx.IsServerUser(user)}}
	// The server's requests do not use the budget of clients, because a request that is in flight may be waiting for them. For the
	// same reason, each resource has a budget of its own.
	owner := accountName{user: user.GetName()}
	if state.items.own {
		owner = accountName{ownResource: schema.GroupResource{Group: info.APIGroup, Resource: info.Resource}}
	}
	state.account = g.accounts.open(owner)
	defer g.accounts.close(owner)
	release, err := g.admit(r, state)
	if err != nil {
		// Close the connection, because an idle connection uses as much memory as the rejected watch would.
		if info.Verb == "watch" {
			w.Header().Set("Connection", "close")
		}
		refuse(w, r, err, s)
		return
	}
	defer release()
	defer state.items.end()
	r = r.WithContext(context.WithValue(r.Context(), requestKey{}, state))
	if info.Verb == "list" || info.Verb == "deletecollection" {
		preferCompact(r)
		defer func() { g.memory.release(state.responseBytes.Swap(0), 0) }()
	}
	received := r
	state.format = sync.OnceValue(func() responseFormat { return formatOf(received, s) })
	if hasBody(r) {
		if err := g.admitBody(r, &state.items); err != nil {
			refuse(w, r, err, s)
			return
		}
	}
	// If the client left, the handler would return and give up the reservation, but its work would go on.
	if deadline, ok := r.Context().Deadline(); ok && state.items.body > percentOfLimit(1) && !state.items.own {
		ctx, cancel := context.WithDeadline(context.WithoutCancel(r.Context()), deadline)
		defer cancel()
		r = r.WithContext(ctx)
	}
	if state.items.relocates {
		g.serveCopies(w, r, next, s)
		return
	}
	next.ServeHTTP(w, r)
}

// admit reserves what is known before the body is read, and selects the budgets for the rest.
func (g *Guard) admit(r *http.Request, state *requestState) (release func(), err error) {
	switch {
	case state.items.own:
		state.items.budgets = []*semaphore.Weighted{state.account.items}
		return g.admitOwnRequest(r.Context(), state.info)
	case state.info.Verb == "watch":
		return g.admitWatch(r, state.account)
	}
	state.items.budgets = []*semaphore.Weighted{state.account.items, g.items}
	state.items.admitted, release, err = g.admitRequest(r, state.info, state.account)
	return release, err
}

// admitRequest waits until the bytes of a request fit in both the user's and the server's memory budget, and returns how much it has
// reserved. It applies to requests that may involve a large object.
func (g *Guard) admitRequest(r *http.Request, info *request.RequestInfo, user *account) (reserved int64, release func(), err error) {
	body, copies := r.ContentLength, int64(writeCopies)
	if r.Method == http.MethodGet {
		body, copies = 0, readCopies
	} else if body < 0 {
		body = g.maxBody()
	}
	size := min(body, g.maxBody())
	if largest, ok := g.largestSizes.Load(schema.GroupResource{Group: info.APIGroup, Resource: info.Resource}); ok && info.Verb != "create" {
		size = max(size, largest.(*atomic.Int64).Load())
	}
	size = max(size, g.storeObjectBytes(info))
	if size <= smallBytes {
		return 0, func() {}, nil
	}
	if body > 0 {
		buffered := min(shareOf(min(body, queuedBodyBytes)), userQueueShare)
		if !user.queued.TryAcquire(buffered) {
			return 0, nil, tooManyRequests()
		}
		defer user.queued.Release(buffered)
	}
	budgets := []*semaphore.Weighted{user.requests, g.requests}
	if r.Method == http.MethodGet && g.storeObjectBytes(info) > 0 {
		budgets = []*semaphore.Weighted{user.storeReads, g.storeReads}
	}
	release, err = acquire(r.Context(), copies*size, budgets...)
	return min(copies*size, memory.Limit()/whole*userRequestsShare), release, err
}

// acquire waits until it can reserve size bytes, or at most a user's whole share, from each of the memory budgets.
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
	return apierrors.NewTooManyRequests("too many concurrent requests for large objects to stay within "+memory.DescribeLimit(), 1)
}
