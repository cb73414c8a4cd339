// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"net"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestTLSServerPage(t *testing.T) {
	t.Parallel()
	page{
		path: "docs/tutorials/tls-server.md", tools: []string{"curl", "openssl"}, usesCLI: true,
		edit: func(text string) string { return withFreePorts(t, text, "8443") },
	}.run(t)
}

func TestTLSClientsPage(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	page{
		path: nginxPage, from: tlsClientsHeading, tools: []string{"curl", "openssl", "nginx", "node", "keytool"}, usesCLI: true,
		edit: func(text string) string {
			// Override nginx's temporary directories, because only root can create the default ones.
			const dirs = "client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;"
			return withFreePorts(t, strings.Replace(text, "access_log off;", "access_log off; "+dirs, 1), "8443", "9443")
		},
	}.run(t)
}

func withFreePorts(t *testing.T, text string, ports ...string) string {
	t.Helper()
	var pairs []string
	for _, port := range ports {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		defer listener.Close()
		_, free, _ := net.SplitHostPort(listener.Addr().String())
		pairs = append(pairs, port, free)
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

func TestNewUserPage(t *testing.T) {
	t.Parallel()
	require.Long(t)
	checkUserKubeconfig(t, page{path: authenticationPage, until: methodsHeading, usesCLI: true}.run(t), "ada")
}
