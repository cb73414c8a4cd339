// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package delegatedauth

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/aggregated/hostapi"
	"github.com/pinnace-io/pinnace/internal/printable"
)

const (
	pingPeriod  = 2 * time.Second
	pingTimeout = 8 * time.Second
)

// ConnectionCheck is a readiness check that fails while kube-apiserver does not respond. A replica can authorize nothing then, and
// another one may still have a connection. The check shares its connection with the access reviews.
type ConnectionCheck struct {
	client     *http.Client
	url        string
	maxSilence time.Duration
	// failure is set from maxSilence after a response until the next one.
	failure atomic.Pointer[error]
}

// NewConnectionCheck returns a check that passes until Run finds otherwise.
func (c Config) NewConnectionCheck() (*ConnectionCheck, error) {
	client, err := rest.HTTPClientFor(c.ClientConfig)
	if err != nil {
		return nil, err
	}
	host, _, err := rest.DefaultServerUrlFor(c.ClientConfig)
	if err != nil {
		return nil, err
	}
	return &ConnectionCheck{
		client: client,
		// API Priority and Fairness never queues this path.
		url: host.JoinPath("livez").String() + "?exclude=etcd",
		// Every replica can be connected to the one kube-apiserver that has failed. They must stay ready until client-go has closed
		// that connection, also if the next one reaches the same kube-apiserver.
		maxSilence: pingPeriod + hostapi.HealthCheckDuration() + pingTimeout + pingPeriod,
	}, nil
}

// Name implements healthz.HealthChecker.
func (*ConnectionCheck) Name() string { return "cluster-connection" }

// Check implements healthz.HealthChecker.
func (c *ConnectionCheck) Check(*http.Request) error {
	if err := c.failure.Load(); err != nil {
		return *err
	}
	return nil
}

// Run pings kube-apiserver until ctx is done.
func (c *ConnectionCheck) Run(ctx context.Context) {
	var lastPing atomic.Pointer[error]
	lastPing.Store(new(error))
	// The timer fails the check on time, also while a ping is in flight.
	silence := time.AfterFunc(c.maxSilence, func() {
		err := fmt.Errorf("kube-apiserver has not responded since %s", printable.Time(time.Now().Add(-c.maxSilence)))
		klog.FromContext(ctx).Error(cmp.Or(*lastPing.Load(), err), "Cannot reach kube-apiserver, so the server is not ready")
		c.failure.Store(&err)
	})
	defer silence.Stop()
	wait.NonSlidingUntilWithContext(ctx, func(ctx context.Context) {
		err := c.ping(ctx)
		lastPing.Store(&err)
		if err == nil {
			silence.Reset(c.maxSilence)
			c.failure.Store(nil)
		}
	}, pingPeriod)
}

// ping accepts any status code, because the host's own health is the same for every replica.
func (c *ConnectionCheck) ping(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.url, nil)
	if err != nil {
		return err
	}
	response, err := c.client.Do(request)
	if err != nil {
		return err
	}
	return response.Body.Close()
}
