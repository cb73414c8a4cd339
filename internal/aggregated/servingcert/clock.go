// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"net/http"
	"sync/atomic"
	"time"

	"k8s.io/utils/clock"
)

// ClusterClock stays within about a second of kube-apiserver's clock, because kube-apiserver is the client that validates the
// certificates. If replicas used local clocks that differ by months, each would keep replacing the certificates that the others
// issue. ClusterClock reports the local time until a response from kube-apiserver contradicts it.
type ClusterClock struct {
	clock.Clock
	// offset is kube-apiserver's time minus this machine's time, in nanoseconds.
	offset atomic.Int64
}

// NewClusterClock returns a clock that starts at the local time. Use Wrap to synchronize it with kube-apiserver.
func NewClusterClock(machine clock.Clock) *ClusterClock { return &ClusterClock{Clock: machine} }

// Now implements clock.PassiveClock.
func (c *ClusterClock) Now() time.Time { return c.Clock.Now().Add(c.Offset()) }

// Offset returns how far kube-apiserver's clock is ahead of this machine's.
func (c *ClusterClock) Offset() time.Duration { return time.Duration(c.offset.Load()) }

// Since implements clock.PassiveClock.
func (c *ClusterClock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

// Wrap is a transport wrapper for a rest.Config. It synchronizes the clock with the Date header of each response.
func (c *ClusterClock) Wrap(next http.RoundTripper) http.RoundTripper {
	return &dateRoundTripper{next: next, clock: c}
}

type dateRoundTripper struct {
	next  http.RoundTripper
	clock *ClusterClock
}

func (d *dateRoundTripper) RoundTrip(r *http.Request) (*http.Response, error) {
	sent := d.clock.Clock.Now()
	response, err := d.next.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	if date, err := http.ParseTime(response.Header.Get("Date")); err == nil {
		// The header has only whole seconds, and was written at some time during the request. So it only bounds the offset.
		least, most := date.Sub(d.clock.Clock.Now()), date.Add(time.Second).Sub(sent)
		d.clock.offset.Store(int64(min(max(d.clock.Offset(), least), most)))
	}
	return response, nil
}

// WrappedRoundTripper implements net.RoundTripperWrapper of k8s.io/apimachinery, so that idle connections can be closed.
func (d *dateRoundTripper) WrappedRoundTripper() http.RoundTripper { return d.next }
