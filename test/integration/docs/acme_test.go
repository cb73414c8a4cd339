// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func TestCaddyPage(t *testing.T) {
	t.Parallel()
	require.Long(t)
	pidFile := filepath.Join(t.TempDir(), "caddy.pid")
	t.Cleanup(func() {
		content, _ := os.ReadFile(pidFile) // Caddy removes it when it exits
		if pid, err := strconv.Atoi(strings.TrimSpace(string(content))); err == nil {
			_ = syscall.Kill(pid, syscall.SIGTERM)
		}
	})
	edit := func(text string) string {
		text = strings.NewReplacer("caddy.pid", pidFile, "$ caddy start", "$ XDG_CONFIG_HOME=$PWD caddy start").Replace(text)
		return withFreePorts(t, text, "8443", "9080", "9443")
	}
	page{path: "docs/tutorials/caddy.md", tools: []string{"caddy", "curl"}, usesCLI: true, edit: edit}.run(t)
}

// Each script runs the settings that "acme create" prints, and prints the states of the client's certificates.
func TestACMEClients(t *testing.T) {
	t.Parallel()
	require.Long(t)
	ts.SkipIfExternal(t, "the test starts a server with flags")
	dataDir, url := t.TempDir(), withFreePorts(t, "https://localhost:8443", "8443")
	ts.StartEnvironment(t, &envtest.Environment{DataDir: dataDir, Args: []string{"--acme-url=" + url}})
	for client, test := range map[string]struct{ script, want string }{
		"certbot": {`
			mkdir letsencrypt; printf '%s-dir=%s\n' config "$PWD/c" work "$PWD/c" logs "$PWD/c" > letsencrypt/cli.ini
			. ./settings.sh
			certbot renew --force-renewal --no-random-sleep-on-renew --server="$DIRECTORY"
			certbot revoke --non-interactive --no-delete-after-revoke --server="$DIRECTORY" --cert-name=www.certbot.test`,
			"Revoked Valid"},
		"lego": {`
			. ./settings.sh
			sed 's/ run$/ renew --days=100 --no-random-sleep/' settings.sh | bash -e`,
			"Valid Valid"},
	} {
		t.Run(client, func(t *testing.T) {
			requireTools(t, client)
			script := cliSetup(t) + `; pinnace acme create "*.$0.test" --client="$0" > settings.sh; {` + test.script + `
				} >&2; pinnace certificate list --name="$0" | awk '/ACME account/ {print $NF}' | sort | xargs`
			var log strings.Builder
			shell := exec.CommandContext(t.Context(), "bash", "-ec", script, client)
			shell.Dir, shell.Stderr = t.TempDir(), &log
			shell.Env = append(os.Environ(), "HOME="+shell.Dir, "XDG_CONFIG_HOME="+shell.Dir, "DIRECTORY="+url+"/directory",
				"KUBECONFIG="+filepath.Join(dataDir, "admin.kubeconfig"))
			if output, err := shell.Output(); err != nil || strings.TrimSpace(string(output)) != test.want {
				t.Errorf("got %q and error %v, want %q:\n%s", output, err, test.want, &log)
			}
		})
	}
}
