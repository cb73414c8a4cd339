// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// TestReadme runs the README's quick start. Instead of running "make run", it starts the server with envtest.
func TestReadme(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the page is about Pinnace")
	requireTools(t, "bash", "kubectl")
	text, err := os.ReadFile(filepath.Join("..", "..", "..", "README.md"))
	require.NoError(t, err)
	steps, err := parseConsole(string(text))
	if err != nil || len(steps) == 0 {
		t.Fatalf("the README has no example to run: %v", err)
	}
	if !strings.Contains(string(text), "\n"+makeRun+" ") {
		t.Fatalf("the README does not start the server with %q", makeRun)
	}
	dir := t.TempDir()
	examples := filepath.Join("artifacts", "examples")
	require.NoError(t, os.CopyFS(filepath.Join(dir, examples), os.DirFS(filepath.Join("..", "..", "..", examples))))
	require.NoError(t, os.Mkdir(filepath.Join(dir, "bin"), 0o700))
	require.NoError(t, os.Symlink(ts.Binary(t), filepath.Join(dir, "bin", "pinnace")))
	ts.StartEnvironment(t, &envtest.Environment{DataDir: filepath.Join(dir, pageDataDir)})
	steps = append([]consoleStep{{command: "export no_proxy='*'; unset XDG_CACHE_HOME XDG_DATA_HOME PINNACE_DATA_DIR"}}, steps...)
	for i, output := range runSession(t, dir, steps) {
		checkStep(t, "README.md", steps[i], output)
	}
}

func TestTLSServerPage(t *testing.T) {
	t.Parallel()
	page{
		path: "docs/tutorials/tls-server.md", tools: []string{"curl", "openssl"}, usesCLI: true,
		edit: func(text string) string { return withFreePorts(t, text, "8443") },
	}.run(t)
}

func TestTLSClientsPage(t *testing.T) {
	t.Parallel()
	require.Long(t)
	page{
		path: "docs/operations/tls-clients.md", tools: []string{"curl", "openssl", "nginx", "node", "keytool"}, usesCLI: true,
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
	checkUserKubeconfig(t, page{path: "docs/tutorials/new-user.md", usesCLI: true}.run(t), "ada")
}
