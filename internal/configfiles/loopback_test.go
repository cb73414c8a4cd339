// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configfiles

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"testing"
	"time"

	genericapiserver "k8s.io/apiserver/pkg/server"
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
