// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configfiles

import (
	"crypto/rand"
	"net/http"
	"slices"
	"time"

	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/apiserver/pkg/server/healthz"
	genericoptions "k8s.io/apiserver/pkg/server/options"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

// loopbackLifetime is the same as in kube-apiserver.
const loopbackLifetime = (3*365 + 1) * 24 * time.Hour

// applyLoopback configures the server's client for itself as k8s.io/apiserver does, but with ECDSA keys. Upstream's two RSA keys
// take a third of the CPU time of a start.
func applyLoopback(config *genericapiserver.Config, now func() time.Time) error {
	const name = genericapiserver.LoopbackClientServerNameOverride
	terms := servercerts.CertificateConfig{Name: name + "-ca", NotBefore: now().Add(-time.Hour)}
	terms.NotAfter = terms.NotBefore.Add(loopbackLifetime)
	ca, err := servercerts.NewCA(terms)
	if err != nil {
		return err
	}
	terms.Name, terms.Names = name, []string{name}
	serving, err := ca.IssueServing(terms)
	if err != nil {
		return err
	}
	provider, err := dynamiccertificates.NewStaticSNICertKeyContent("self-signed loopback", serving.CertPEM, serving.KeyPEM, name)
	if err != nil {
		return err
	}
	config.SecureServing.SNICerts = slices.Insert(config.SecureServing.SNICerts, 0, provider)
	if config.LoopbackClientConfig, err = config.SecureServing.NewLoopbackClientConfig(rand.Text(), ca.CertPEM); err != nil {
		return err
	}

	// Only a restart renews the certificate, so its expiry fails the liveness probe.
	check := healthz.NamedCheck("loopback-serving-certificate", func(*http.Request) error {
		if now().After(terms.NotAfter) {
			return genericoptions.LoopbackCertificateExpiredError{}
		}
		return nil
	})
	config.AddHealthzChecks(check)
	config.AddLivezChecks(check)
	return nil
}
