// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"net/http"
	"strconv"
	"sync"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"
)

// maxRetryAfter keeps a faulty proxy from stopping renewals.
const maxRetryAfter = time.Hour

// Attempt observes the requests of a command that does its own retrying. It is part of their context.
type Attempt struct {
	mu         sync.Mutex
	transports []http.RoundTripper
	outcome    Outcome
}

// Outcome is what an Attempt has observed.
type Outcome struct {
	// RetryAfter is the longest delay that a response has asked for.
	RetryAfter time.Duration
}

type attemptKey struct{}

// NewAttempt returns a context in which client-go does not retry after a Retry-After, which it would do without jitter.
func NewAttempt(ctx context.Context) (context.Context, *Attempt) {
	attempt := &Attempt{}
	return context.WithValue(ctx, attemptKey{}, attempt), attempt
}

// End closes the idle connections, each of which takes memory on the server.
func (a *Attempt) End() Outcome {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, transport := range a.transports {
		utilnet.CloseIdleConnectionsFor(transport)
	}
	return a.outcome
}

// InAttempt reports whether the caller of a request does its own retrying.
func InAttempt(ctx context.Context) bool { return ctx.Value(attemptKey{}) != nil }

func updateAttempt(ctx context.Context, update func(*Attempt)) {
	if a, found := ctx.Value(attemptKey{}).(*Attempt); found {
		a.mu.Lock()
		defer a.mu.Unlock()
		update(a)
	}
}

// attemptTransport reports to the Attempt and the Unavailability of each request that has them.
type attemptTransport struct{ next http.RoundTripper }

func (t attemptTransport) WrappedRoundTripper() http.RoundTripper { return t.next }

func (t attemptTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(r)
	updateAttempt(r.Context(), func(a *Attempt) {
		a.transports = append(a.transports, t.next)
		if err == nil && response.StatusCode >= http.StatusTooManyRequests {
			a.outcome.RetryAfter = max(a.outcome.RetryAfter, parseRetryAfter(response.Header.Get("Retry-After")))
			response.Header.Del("Retry-After")
		}
	})
	if err == nil {
		observeAvailability(r, response)
	}
	return response, err
}

func parseRetryAfter(value string) time.Duration {
	if date, err := http.ParseTime(value); err == nil {
		return min(time.Until(date), maxRetryAfter)
	}
	seconds, _ := strconv.ParseInt(value, 10, 32) // the largest value if it is out of range, and otherwise 0
	return min(time.Duration(seconds)*time.Second, maxRetryAfter)
}
