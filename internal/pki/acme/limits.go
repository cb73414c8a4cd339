// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"net/http"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/utils/lru"
)

// maxLimitedKeys bounds the memory of each limit.
const maxLimitedKeys = 10_000

// limits apply to each replica. docs/reference/limits.md lists them.
type limits struct {
	// anonymous is by source address, and accounts by credential. The others are by account.
	anonymous, accounts, requests, orders *limit
}

func newLimits() limits {
	return limits{
		anonymous: newLimit("requests without an account from this address", 1000, 20*time.Millisecond),
		accounts:  newLimit("new accounts for this credential", 1000, time.Second),
		requests:  newLimit("requests of this account", 10_000, 50*time.Millisecond),
		orders:    newLimit("orders of this account", 1000, 10*time.Second),
	}
}

// limit allows a burst for each key, and then one event per period.
type limit struct {
	what   string
	burst  int
	period time.Duration

	mu    sync.Mutex
	byKey *lru.Cache
}

func newLimit(what string, burst int, period time.Duration) *limit {
	return &limit{what: what, burst: burst, period: period, byKey: lru.New(maxLimitedKeys)}
}

func (l *limit) take(key string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	limiter, found := l.byKey.Get(key)
	if !found {
		limiter = rate.NewLimiter(rate.Every(l.period), l.burst)
		l.byKey.Add(key, limiter)
	}
	if limiter.(*rate.Limiter).Allow() {
		return nil
	}
	p := newProblem(http.StatusTooManyRequests, rateLimited, "too many %s: after %d, the limit is one per %s", l.what, l.burst, l.period)
	p.retryAfter = max(l.period, time.Second)
	return p
}

// sourceOf returns the client's IPv4 address or IPv6 network.
func sourceOf(r *http.Request) string {
	const hostPrefixBits = 64
	source, _ := netip.ParseAddrPort(r.RemoteAddr) // the listener is TCP
	address := source.Addr().Unmap()
	network, _ := address.Prefix(min(address.BitLen(), hostPrefixBits))
	return network.String()
}
