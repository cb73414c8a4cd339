// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"crypto/x509"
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

// publishRootsForPods lets the pods that can log in verify the server.
func publishRootsForPods() core.Feature {
	return core.Feature{New: func(_ context.Context, c *core.Core) (core.Parts, error) {
		providedCertificate := c.SecureServing.ServerCert.CertKey.CertFile != "" // the server's CA does not verify it
		if c.Standalone == nil || c.Standalone.Authentication.PodLogins == nil || providedCertificate {
			return core.Parts{}, nil
		}
		pods := c.Standalone.Authentication.PodLogins
		roots := hostbundle.ServingRoots{Host: pods.LaterReviews.RESTClient(), Name: pods.Audience, Roots: func() []*x509.Certificate {
			// A replica that may have missed the removal of a key must not publish that key again.
			if time.Since(c.OwnCA.KeysConfirmedAt()) > keyring.MaxStaleness {
				return nil
			}
			return c.OwnCA.Ring().Roots()
		}}
		return core.Parts{Tasks: []core.Task{roots.Run}}, nil
	}}
}
