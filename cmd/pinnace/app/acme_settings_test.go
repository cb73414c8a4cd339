// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"os/exec"
	"strings"
	"testing"
)

func TestSettingsKeepWhatTheHostHas(t *testing.T) {
	t.Parallel()
	first := acmeSettings{DirectoryURL: "https://ca.test/id/directory", KeyID: "id", Secret: "s", Names: []string{"a.x.test"}, Roots: "old\n"}
	widened := first
	widened.previousNames, widened.Names = first.Names, []string{".x.test", "b.test"}
	widened.Names = widened.namesAfterUpdate()
	caddyfile := func(site string) string { return `printf '` + site + ` {\n eab id s\n}\n' > Caddyfile;` }
	const (
		sites = "echo $? $(grep '^[a-z].*{' Caddyfile)"
		lego  = "lego() { mkdir -p .lego/accounts/ca.test/admin+id@example.com; };"
	)
	for name, test := range map[string]struct{ script, want string }{
		"names and port": {caddyfile("a.x.test:8443") + widened.caddy() + sites, "0 a.x.test:8443, b.test:8443 {"},
		"two ports":      {caddyfile("a.x.test:1, a.x.test:2") + widened.caddy() + sites, "1 a.x.test:1, a.x.test:2 {"},
		"a site twice":   {first.caddy() + first.caddy() + sites, "1 a.x.test {"},
		"newer roots":    {lego + first.lego() + "echo new >> acme-roots.pem;" + first.lego() + "xargs < acme-roots.pem", "old new"},
	} {
		shell := exec.CommandContext(t.Context(), "sh", "-c", test.script)
		shell.Dir = t.TempDir()
		output, err := shell.Output()
		if err != nil || !strings.HasSuffix(string(output), test.want+"\n") {
			t.Errorf("%s: got %q and %v, want %q", name, output, err, test.want)
		}
	}
}
