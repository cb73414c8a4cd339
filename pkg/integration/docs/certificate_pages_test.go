// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// TestReadme runs the first example as a user who has no kubeconfig.
func TestReadme(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the page is about Pinnace")
	requireTools(t, "bash")
	text, err := os.ReadFile(filepath.Join("..", "..", "..", "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	steps, err := parseConsole(string(text))
	if err != nil || len(steps) == 0 {
		t.Fatalf("the README has no example to run: %v", err)
	}
	home := t.TempDir()
	steps = append([]consoleStep{{command: cliSetup(t) + "; HOME=" + home}}, steps...)
	ts.StartEnvironment(t, &envtest.Environment{DataDir: filepath.Join(home, ".local", "share", "pinnace")})
	for i, output := range runSession(t, home, steps) {
		checkStep(t, "README.md", steps[i], output)
	}
}

func TestTLSServerPage(t *testing.T) {
	t.Parallel()
	page{
		path: "docs/tutorials/tls-server.md", tools: []string{"curl", "openssl"}, usesCLI: true,
		edit: func(text string) string {
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			defer listener.Close()
			_, port, _ := net.SplitHostPort(listener.Addr().String())
			return strings.ReplaceAll(text, ":8443", ":"+port)
		},
	}.run(t)
}

func TestNewUserPage(t *testing.T) {
	t.Parallel()
	checkUserKubeconfig(t, page{path: "docs/tutorials/new-user.md", usesCLI: true}.run(t), "ada")
}
