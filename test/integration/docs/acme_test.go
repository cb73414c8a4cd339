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
	require.FullRun(t)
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
	page{path: "docs/operations/acme.md", tools: []string{"caddy", "curl"}, usesCLI: true, edit: edit}.run(t)
}

// sitesScript gives one host two credentials, and changes the names of the first. It then renews all its certificates, and
// prints the names that were renewed. Each client defines the functions "apply" and "renew".
const sitesScript = `
settings() { pinnace acme "$@" --client="$0" > settings.sh; . ./settings.sh; apply; }
certificates() { pinnace certificate list --name="$0" | grep 'ACME account' | grep -o 'DNS:[^ ]*' | sed "s/DNS://g; s/.$0.test//g" | sort; }
{
  settings create one.$0.test
  settings create "*.two.$0.test"; cp settings.sh second.sh
  id=$(pinnace acme list | awk "/one.$0/ {print \$1}")
  settings update $id old.$0.test new.$0.test
  settings update $id new.$0.test shop.$0.test
  certificates > before
  renew
} >&2
certificates | comm -13 before - | tr , '\n' | sort | xargs`

func TestACMEClients(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	ts.SkipIfExternal(t, "the test starts a server with flags")
	dataDir, url := t.TempDir(), withFreePorts(t, "https://localhost:8443", "8443")
	ts.StartEnvironment(t, &envtest.Environment{DataDir: dataDir, Args: []string{"--acme-url=" + url}})
	for client, functions := range map[string]string{
		"certbot": `
mkdir letsencrypt; printf '%s-dir=%s\n' config "$PWD/c" work "$PWD/c" logs "$PWD/c" > letsencrypt/cli.ini
apply() { :; }
renew() {
  for file in c/renewal/*.conf; do
    own="--cert-name=$(basename $file .conf) --server=$(sed -n 's/^server = //p' $file)"
    certbot renew --force-renewal --no-random-sleep-on-renew $own
  done
  certbot revoke --non-interactive --no-delete-after-revoke --reason=keycompromise $own
  pinnace certificate list --state=revoked | grep two.certbot
}`,
		"lego": `
apply() { :; }
renew() { sed 's/ run$/ renew --days=100 --no-random-sleep/' settings.sh second.sh | bash -e; }`,
		"caddy": withFreePorts(t, `
printf '{\nadmin off\nhttp_port 9080\nhttps_port 9443\n}\n' > Caddyfile
export XDG_DATA_HOME=$PWD
trap 'kill $(jobs -p) 2> /dev/null || true' EXIT
apply() {
  caddy run &
  for name in $(grep -o '[a-z.]*caddy.test' Caddyfile); do
    curl --silent --retry 60 --retry-delay 1 --retry-all-errors --cacert acme-roots.pem --resolve $name:9443:127.0.0.1 https://$name:9443
  done
  kill $!; wait
}
renew() { rm -r caddy/certificates; apply; }`, "9080", "9443"),
	} {
		t.Run(client, func(t *testing.T) {
			require.Programs(t, client, "curl")
			const want = "new shop www.two"
			script := cliSetup(t) + functions + sitesScript
			var log strings.Builder
			shell := exec.CommandContext(t.Context(), "bash", "-ec", script, client)
			shell.Dir, shell.Stderr = t.TempDir(), &log
			shell.Env = append(os.Environ(), "HOME="+shell.Dir, "XDG_CONFIG_HOME="+shell.Dir, "XDG_DATA_HOME="+shell.Dir,
				"KUBECONFIG="+filepath.Join(dataDir, "admin.kubeconfig"))
			if output, err := shell.Output(); err != nil || strings.TrimSpace(string(output)) != want {
				t.Errorf("got %q and error %v, want %q:\n%s", output, err, want, &log)
			}
		})
	}
}
