// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"crypto/x509"
	"os/exec"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestTokenCommandSurvivesAShell(t *testing.T) {
	t.Parallel()
	for path, want := range map[string]string{`it's $(a) "b" *;`: `it's $(a) "b" *;`, "~/web": "~/web", "-o": "./-o", "=a": "=a", "": "a.test"} {
		request := TokenRequest{Program: "pinnace", Path: path, Template: &x509.CertificateRequest{DNSNames: []string{"*.a.test"}}}
		command := request.command(Token{Token: "a.b", Server: "https://[::1]:7443", Fingerprints: []string{"sha256:1", "sha256:2"}}, "a b")
		// This function stands in for the program. It prints its input, and then each argument.
		out, err := exec.CommandContext(t.Context(), "sh", "-c", `pinnace() { cat; printf '%s\n' "$@"; }; `+command).Output()
		require.NoError(t, err)
		wantEqual(t, command, string(out),
			"a.b\ncertificate\nenroll\n"+want+"\n--token-file=-\n--server=https://[::1]:7443\n--fingerprint=sha256:1,sha256:2\n--tls-server-name=a b\n")
	}
}

func TestIsLocal(t *testing.T) {
	t.Parallel()
	for host, want := range map[string]bool{"127.0.0.2": true, "::1": true, "0.0.0.0": true, "LocalHost.": true, "a.localhost": true, "notlocalhost": false, "10.0.0.1": false} {
		wantEqual(t, host, isLocal(host), want)
	}
}

func TestExpiredSelfRenewal(t *testing.T) {
	t.Parallel()
	for name, hasLogin := range map[string]bool{"without a login": false, "with a login": true} {
		withServer(t, name, func(t *testing.T, s *fakeServer) {
			s.succeeds(s.request())
			require.NoError(t, s.files.SetServer(t.Context(), certfiles.Server{URL: "https://server.test"}))
			time.Sleep(31 * time.Hour)
			renewal := s.renewal()
			renewal.Locate = func(caclient.Address) (*rest.Config, bool, error) {
				return &rest.Config{Host: "https://server.test", Transport: s}, hasLogin, nil
			}
			if hasLogin {
				wantEqual(t, "issued", s.succeeds(renewal).Issued, true)
				s.wantMessage("trying your kubeconfig, because self-renewal failed: certificate")
				return
			}
			s.fails(renewal, "so it can no longer renew itself\nto replace the certificate, get a new token")
			wantError(t, renewal.Watch(t.Context(), s.connect, func(Result) {}), "expired at")
		})
	}
}
