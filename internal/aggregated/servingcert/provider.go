// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"bytes"
	"crypto/x509"
	"slices"

	"k8s.io/apiserver/pkg/server/dynamiccertificates"
)

var _ dynamiccertificates.CertKeyContentProvider = &Controller{}

// Name implements dynamiccertificates.CertKeyContentProvider. It returns the Secret's namespace and name.
func (c *Controller) Name() string { return c.config.Namespace + "/" + c.config.Name }

// CurrentCertKeyContent implements dynamiccertificates.CertKeyContentProvider.
func (c *Controller) CurrentCertKeyContent() (cert, key []byte) {
	c.lock.Lock()
	defer c.lock.Unlock()
	return c.cert, c.key
}

// AddListener implements dynamiccertificates.Notifier. Listeners are notified of each new certificate.
func (c *Controller) AddListener(listener dynamiccertificates.Listener) {
	c.lock.Lock()
	defer c.lock.Unlock()
	c.listeners = append(c.listeners, listener)
}

// adoptState caches the given state and starts serving its certificate. The state must already be stored in the Secret.
func (c *Controller) adoptState(state State) {
	c.state = state
	for kind, certificate := range map[string]*x509.Certificate{
		"serving": state.Serving.Certificate, "ca": state.CA.Certificate, "next-ca": state.NextCA.Certificate,
	} {
		c.expiry.Set(kind, certificate)
	}
	c.lock.Lock()
	changed := !bytes.Equal(c.cert, state.Serving.CertPEM)
	c.cert, c.key = state.Serving.CertPEM, state.Serving.KeyPEM
	listeners := slices.Clone(c.listeners)
	c.lock.Unlock()
	if changed {
		for _, listener := range listeners {
			listener.Enqueue()
		}
	}
}
