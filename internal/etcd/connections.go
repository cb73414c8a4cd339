// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

// maxAttempts lets a call move on from a member that refuses it, such as a learner. The client's default of 100 would hide a
// connection error behind a timeout.
const maxAttempts = 10

// connections are an External's own clients. Each storage has another, as in kube-apiserver.
type connections struct {
	// client uses the members that serve. direct is for calls that name a member, whatever its state.
	client, direct *clientv3.Client
	// members has a connection to each endpoint, if there are several.
	members []clientv3.KV
	// gate is nil without a choice of members, or if memberAddresses is.
	gate   *memberGate
	opened []io.Closer
}

func (c *connections) open(config ExternalConfig) (err error) {
	if c.direct, err = c.newClient(config); err != nil {
		return err
	}
	c.client = c.direct
	if len(config.Endpoints) == 1 {
		return nil
	}
	for _, endpoint := range config.Endpoints {
		connection, err := c.direct.Dial(endpoint)
		if err != nil {
			return err
		}
		c.opened = append(c.opened, connection)
		c.members = append(c.members, clientv3.NewKVFromKVClient(pb.NewKVClient(connection), c.direct))
	}
	addresses := memberAddresses(config.Endpoints)
	if addresses == nil {
		return nil
	}
	checks := map[string]memberCheck{}
	for i, member := range c.members {
		checks[addresses[i]] = func(ctx context.Context) error { return checkRead(ctx, member, config.Prefix) }
	}
	c.gate = newMemberGate(checks)
	c.client, err = c.newClient(config, grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
		return c.gate.Dial(ctx, "tcp", address)
	}))
	return err
}

func (c *connections) newClient(config ExternalConfig, options ...grpc.DialOption) (*clientv3.Client, error) {
	tlsConfig, err := config.tlsConfig()
	if err != nil {
		return nil, err
	}
	// Shorten the reconnect backoff. gRPC's default reaches two minutes, which would delay readiness after an outage.
	reconnect := backoff.DefaultConfig
	reconnect.BaseDelay, reconnect.MaxDelay = probeInterval, 4*probeInterval
	client, err := clientv3.New(clientv3.Config{
		Endpoints: config.Endpoints,
		TLS:       tlsConfig,
		// Discard the client's logs. It warns about every failed attempt, and the health checks already report those failures.
		Logger:               zap.NewNop(),
		MaxUnaryRetries:      maxAttempts,
		DialKeepAliveTime:    keepAliveTime,
		DialKeepAliveTimeout: keepAliveTimeout,
		DialOptions: append(options,
			grpc.WithConnectParams(grpc.ConnectParams{Backoff: reconnect, MinConnectTimeout: checkTimeout}),
			grpc.WithChainUnaryInterceptor(failFast)),
	})
	if err != nil {
		return nil, err
	}
	c.opened = append(c.opened, client)
	return client, nil
}

func (c *connections) closeAll() {
	for _, connection := range slices.Backward(c.opened) {
		_ = connection.Close() // it is not used again
	}
}

// memberAddresses returns the host:port of each endpoint. It returns nil if one needs gRPC's own dialer, for a Unix socket or a proxy.
func memberAddresses(endpoints []string) (addresses []string) {
	for _, address := range endpoints {
		if strings.HasPrefix(address, "unix:") || strings.HasPrefix(address, "unixs:") {
			return nil
		}
		if parsed, err := url.Parse(address); err == nil && parsed.Host != "" {
			address = parsed.Host
		}
		if proxy, _ := http.ProxyFromEnvironment(&http.Request{URL: &url.URL{Scheme: "https", Host: address}}); proxy != nil {
			return nil
		}
		addresses = append(addresses, address)
	}
	return addresses
}

// failFast disables WaitForReady, so that a call returns the connection error instead of a bare timeout.
func failFast(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
	return invoke(ctx, method, request, reply, conn, append(opts, grpc.WaitForReady(false))...)
}
