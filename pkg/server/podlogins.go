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
)

// podLogins returns nil if pods cannot log in. Otherwise it also adds the task that publishes the server's roots for them.
// Neither startup nor readiness waits for the cluster.
func (m standaloneMode) podLogins(ctx context.Context) (*authn.PodLogins, error) {
	o := m.options.PodLogins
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
	if m.options.SecureServing.ServerCert.CertKey.CertFile == "" { // the server's CA does not verify a provided certificate
		m.tasks = append(m.tasks, hostbundle.ServingRoots{Host: later.RESTClient(), Name: o.Host(), Roots: m.confirmedRoots}.Run)
	}
	return &authn.PodLogins{FirstReviews: first, LaterReviews: later, Audience: o.Host()}, nil
}

// confirmedRoots returns none on a replica that may have missed the removal of a key, so that it does not publish that key again.
func (m standaloneMode) confirmedRoots() []*x509.Certificate {
	if time.Since(m.pki.KeysConfirmedAt()) > keyring.MaxStaleness {
		return nil
	}
	return m.pki.Ring().Roots()
}
