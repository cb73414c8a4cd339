// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"crypto/x509"
	"slices"
	"time"

	authenticationv1client "k8s.io/client-go/kubernetes/typed/authentication/v1"

	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/hostbundle"
	core "github.com/pinnace-io/pinnace/internal/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// newPodLogins returns nil if pods cannot log in. Neither startup nor readiness waits for their cluster.
func newPodLogins(ctx context.Context, o options.PodLogins) (*authn.PodLogins, error) {
	if o.Service == "" {
		return nil, nil
	}
	config, err := o.Load(ctx)
	if err != nil {
		return nil, err
	}
	config.QPS, config.Burst = 200, 400 // as k8s.io/apiserver allows for delegated authentication
	first, err := authenticationv1client.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	later, err := authenticationv1client.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	return &authn.PodLogins{FirstReviews: first, LaterReviews: later, Audience: o.Host()}, nil
}

// serveToPods lets the pods that can log in verify the server.
func serveToPods(o options.CompletedOptions) core.Feature {
	if o.Cluster != nil || o.PodLogins.Service == "" {
		return core.Feature{}
	}
	return core.Feature{New: publishRoots, Configure: func(s *core.Settings) error {
		if host := o.PodLogins.Host(); !slices.Contains(s.ServingNames, host) {
			s.ServingNames = slices.Concat(s.ServingNames, []string{host})
		}
		return nil
	}}
}

func publishRoots(_ context.Context, c *core.Core) (core.Parts, error) {
	if c.Settings.SecureServing.ServerCert.CertKey.CertFile != "" {
		return core.Parts{}, nil // the server's CA does not verify a provided certificate
	}
	pods := c.Settings.Standalone.Authentication.PodLogins
	roots := hostbundle.ServingRoots{Host: pods.LaterReviews.RESTClient(), Name: pods.Audience, Roots: func() []*x509.Certificate {
		// A replica that may have missed the removal of a key must not publish that key again.
		if time.Since(c.OwnCA.KeysConfirmedAt()) > keyring.MaxStaleness {
			return nil
		}
		return c.OwnCA.Ring().Roots()
	}}
	return core.Parts{Tasks: []core.Task{roots.Run}}, nil
}
