// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configfiles

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/healthz"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestLoopbackIsLiveWhileItsCertificateIsValid(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	config := &genericapiserver.Config{SecureServing: &genericapiserver.SecureServingInfo{Listener: listener}}
	start := time.Now()
	now := start
	require.NoError(t, applyLoopback(config, func() time.Time { return now }))

	pair, err := tls.X509KeyPair(config.SecureServing.SNICerts[0].CurrentCertKeyContent())
	require.NoError(t, err)
	roots, err := cert.NewPoolFromBytes(config.LoopbackClientConfig.CAData)
	require.NoError(t, err)
	for age, valid := range map[time.Duration]bool{0: true, loopbackLifetime - 2*time.Hour: true, loopbackLifetime: false} {
		now = start.Add(age)
		_, err := pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: config.LoopbackClientConfig.ServerName, CurrentTime: now})
		if live := config.LivezChecks[0].Check(nil); (err == nil) != valid || (live == nil) != valid {
			t.Errorf("after %s: verification returned %v and the liveness check %v, want valid=%t", age, err, live, valid)
		}
	}
}

// applyLoopback replaces upstream's code, and may differ from it only in the keys.
func TestLoopbackMatchesUpstream(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	options := &genericoptions.SecureServingOptions{Listener: listener}
	upstream, ours := &genericapiserver.Config{}, &genericapiserver.Config{}
	require.NoError(t, options.WithLoopback().ApplyToConfig(upstream))
	require.NoError(t, options.ApplyTo(&ours.SecureServing))
	require.NoError(t, applyLoopback(ours, time.Now))

	describe := func(config *genericapiserver.Config) []any {
		client := *config.LoopbackClientConfig
		client.BearerToken, client.CAData = "", nil // both are random
		facts := []any{client}
		for _, provider := range config.SecureServing.SNICerts {
			pair, err := tls.X509KeyPair(provider.CurrentCertKeyContent())
			require.NoError(t, err)
			lifetime := pair.Leaf.NotAfter.Sub(pair.Leaf.NotBefore)
			facts = append(facts, provider.Name(), provider.SNINames(), pair.Leaf.DNSNames, lifetime)
		}
		probes := [][]healthz.HealthChecker{config.HealthzChecks, config.LivezChecks, config.ReadyzChecks}
		for _, checks := range probes {
			facts = append(facts, len(checks))
			for _, check := range checks {
				facts = append(facts, check.Name())
			}
		}
		return facts
	}
	if diff := cmp.Diff(describe(upstream), describe(ours)); diff != "" {
		t.Errorf("configuration (-upstream +ours):\n%s", diff)
	}
}
