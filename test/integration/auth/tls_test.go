// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"crypto/tls"
	"strings"
	"testing"

	"k8s.io/client-go/rest"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func TestTLS(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts servers with flags")
	const aes128 = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256" // HTTP/2 requires an AES-128-GCM cipher suite
	strict := ts.StartEnvironment(t, &envtest.Environment{Args: []string{"--tls-min-version=VersionTLS13", "--tls-curve-preferences=24"}})
	few := ts.StartEnvironment(t, &envtest.Environment{Args: []string{"--tls-cipher-suites=" + aes128}})
	// The preferred curve is Go's choice, so this client offers only X25519 and the curve of the certificate.
	tls12 := &tls.Config{MaxVersion: tls.VersionTLS12, CurvePreferences: []tls.CurveID{tls.X25519, tls.CurveP256}}
	for name, test := range map[string]struct {
		config *rest.Config
		client *tls.Config
		// want is the negotiated version, curve and (for TLS 1.2) cipher suite, or the prefix of an error.
		want string
	}{
		"the newest common version":          {config: ts.Config(), want: "TLS 1.3 X25519MLKEM768"},
		"a TLS 1.2 client":                   {config: ts.Config(), client: tls12, want: "TLS 1.2 X25519 TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"},
		"a TLS 1.1 client":                   {config: ts.Config(), client: &tls.Config{MinVersion: tls.VersionTLS10, MaxVersion: tls.VersionTLS11}, want: "remote error: tls: protocol version not supported"},
		"TLS 1.3 only, with a newer client":  {config: strict, want: "TLS 1.3 CurveP384"},
		"TLS 1.3 only, with an older client": {config: strict, client: &tls.Config{MaxVersion: tls.VersionTLS12}, want: "remote error: tls: protocol version not supported"},
		"no common curve":                    {config: strict, client: &tls.Config{CurvePreferences: []tls.CurveID{tls.X25519}}, want: "remote error: tls: handshake failure"},
		"a common cipher suite":              {config: few, client: tls12, want: "TLS 1.2 X25519 " + aes128},
		"no common cipher suite":             {config: few, client: &tls.Config{MaxVersion: tls.VersionTLS12, CipherSuites: []uint16{tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384}}, want: "remote error: tls: handshake failure"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			client := &tls.Config{}
			if test.client != nil {
				client = test.client.Clone()
			}
			client.InsecureSkipVerify = true // only the negotiated protocol is under test
			var got string
			connection, err := tls.Dial("tcp", strings.TrimPrefix(test.config.Host, "https://"), client)
			if err != nil {
				got = err.Error()
			} else {
				state := connection.ConnectionState()
				got = tls.VersionName(state.Version) + " " + state.CurveID.String()
				if state.Version == tls.VersionTLS12 {
					got += " " + tls.CipherSuiteName(state.CipherSuite)
				}
				_ = connection.Close()
			}
			if got != test.want {
				t.Errorf("%s, want %s", got, test.want)
			}
		})
	}
}
