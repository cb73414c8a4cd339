// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	nginxPage         = "docs/tutorials/nginx.md"
	tlsClientsHeading = "Roots and CRLs in nginx, Node.js and Java"
)

// fakeSystemctl runs nginx and the unit's ExecStart line in its own directory, without a kubeconfig. It shortens the CRL interval.
const fakeSystemctl = `
cd "$(dirname "$0")"
unset KUBECONFIG
case "$*" in
"reload-or-restart nginx") nginx -p "$PWD" -c nginx.conf -e nginx.log ;;
"try-reload-or-restart nginx") nginx -p "$PWD" -c nginx.conf -e nginx.log -s reload ;;
"enable --now --quiet pinnace-renew")
  eval "exec $(sed -n 's/^ExecStart=//p' etc/systemd/system/pinnace-renew.service) --crl-interval=1s" > renew.log 2>&1 &
  echo $! > renew.pid ;;
*) echo "unexpected: systemctl $*"; exit 1 ;;
esac
`

// nginxMain overrides the temporary directories, because only root can create the default ones.
const nginxMain = `pid nginx.pid;
events {}
http {
  access_log off;
  client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
  include etc/nginx/conf.d/*.conf;
}
`

func TestNginxPage(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	host := t.TempDir()
	for _, dir := range []string{"etc/nginx/conf.d", "etc/systemd/system"} {
		require.NoError(t, os.MkdirAll(filepath.Join(host, dir), 0o700))
	}
	ts.WriteFile(t, filepath.Join(host, "nginx.conf"), nginxMain)
	ts.WriteFile(t, filepath.Join(host, "systemctl"), fakeSystemctl)
	t.Cleanup(func() {
		for _, name := range []string{"renew", "nginx"} {
			content, _ := os.ReadFile(filepath.Join(host, name+".pid"))
			if pid, err := strconv.Atoi(strings.TrimSpace(string(content))); err == nil {
				_ = syscall.Kill(pid, syscall.SIGTERM) // the process may have failed
			}
			log, _ := os.ReadFile(filepath.Join(host, name+".log"))
			t.Logf("%s.log:\n%s", name, log)
		}
	})
	edit := func(text string) string {
		// Save each command that "token create" prints, and run it, without a kubeconfig, where the page pastes it.
		text = regexp.MustCompile(`(?m)^\$ pinnace token create .*`).ReplaceAllString(text,
			`$0 2>&1 > pasted | sed -E 's/token [^ ]+/token NAME/'; sed -E 's/^echo [^ ]+/echo TOKEN/; s/sha256:[0-9a-f]+/sha256:HASH/' pasted`)
		text = regexp.MustCompile(`(?m)^\$ echo TOKEN .*HASH`).ReplaceAllLiteralString(text, `$ KUBECONFIG= eval "$(cat pasted)"`)
		address := withFreePorts(t, "127.0.0.1:443", "443")
		return strings.NewReplacer(
			"/etc/", host+"/etc/", "/usr/local/bin/pinnace", ts.Binary(t), "systemctl ", "bash -e "+host+"/systemctl ",
			"listen 443", "listen "+address, "curl --", "curl --connect-to ::"+address+" --",
		).Replace(text)
	}
	page{path: nginxPage, until: tlsClientsHeading, tools: []string{"curl", "nginx"}, usesCLI: true, edit: edit}.run(t)

	t.Run("unit", func(t *testing.T) {
		require.Programs(t, "systemd-analyze")
		output, err := exec.CommandContext(t.Context(), "systemd-analyze", "verify", filepath.Join(host, "etc/systemd/system/pinnace-renew.service")).CombinedOutput()
		if err != nil || strings.Contains(string(output), "pinnace-renew") {
			t.Errorf("systemd-analyze verify: %v\n%s", err, output)
		}
	})
}
