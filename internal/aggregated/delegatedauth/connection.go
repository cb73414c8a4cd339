// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package delegatedauth

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/connrotation"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/process/sleep"
)

const (
	pingPeriod = 2 * time.Second
	// pingTimeout is for the open connection, and redialTimeout for the new one after it.
	pingTimeout   = 3 * time.Second
	redialTimeout = 8 * time.Second
	// maxSilence equals the default timeout of an access review.
	maxSilence = 10 * time.Second
)

// ConnectionCheck is a readiness check that fails while kube-apiserver does not respond. A replica can authorize nothing then, and
// another one may still have a connection.
type ConnectionCheck struct {
	client  *http.Client
	dialer  *connrotation.Dialer
	url     string
	failure atomic.Pointer[error]
}

// NewConnectionCheck returns a check that passes until Run finds otherwise.
func (c Config) NewConnectionCheck() (*ConnectionCheck, error) {
	dialer := connrotation.NewDialer(new(net.Dialer).DialContext)
	config := rest.CopyConfig(c.ClientConfig)
	config.Dial = dialer.DialContext
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, err
	}
	host, _, err := rest.DefaultServerUrlFor(c.ClientConfig)
	if err != nil {
		return nil, err
	}
	// API Priority and Fairness never queues this path.
	return &ConnectionCheck{client: client, dialer: dialer, url: host.JoinPath("livez").String() + "?exclude=etcd"}, nil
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
	defer c.dialer.CloseAll()
	for responded := time.Now(); sleep.For(ctx, pingPeriod); {
		err := c.ping(ctx, pingTimeout)
		if err != nil {
			// Every replica can be connected to the one kube-apiserver that has failed.
			c.dialer.CloseAll()
			err = c.ping(ctx, redialTimeout)
		}
		switch {
		case err == nil:
			responded = time.Now()
			c.failure.Store(nil)
		case ctx.Err() == nil && c.failure.Load() == nil && time.Since(responded) > maxSilence:
			klog.FromContext(ctx).Error(err, "Cannot reach kube-apiserver, so the server is not ready")
			c.failure.Store(new(fmt.Errorf("kube-apiserver has not responded since %s", responded.UTC().Format(time.RFC3339))))
		}
	}
}

// ping accepts any status code, because the host's own health is the same for every replica.
func (c *ConnectionCheck) ping(ctx context.Context, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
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
