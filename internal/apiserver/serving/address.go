// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package serving

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"syscall"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"
	genericoptions "k8s.io/apiserver/pkg/server/options"
)

// keepAlive is the same TCP keep-alive period as in k8s.io/apiserver, which cannot set it on our wrapped connections. Go's
// default of 15 seconds would end watches during a short network outage.
const keepAlive = 3 * time.Minute

// Listen binds the secure port. Unlike in k8s.io/apiserver, port 0 selects a free port.
func Listen(ctx context.Context, o *genericoptions.SecureServingOptions) (net.Listener, error) {
	address := net.JoinHostPort(o.BindAddress.String(), strconv.Itoa(o.BindPort))
	listener, err := (&net.ListenConfig{KeepAlive: keepAlive}).Listen(ctx, "tcp", address)
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return nil, fmt.Errorf("%s is in use by another process: choose another --secure-port, or 0 for a free one", address)
	case err != nil:
		return nil, fmt.Errorf("opening the listener (check --bind-address and --secure-port): %w", err)
	}
	return listener, nil
}

// PublicAddress returns the address to advertise in discovery: the bind address or, if that is unspecified, the
// address of the host's default interface.
func PublicAddress(bind net.IP) net.IP {
	if !bind.IsUnspecified() {
		return bind
	}
	address, err := utilnet.ResolveBindAddress(bind)
	if err != nil {
		// A host without a network is reachable only locally.
		return net.IPv4(127, 0, 0, 1)
	}
	return address
}
