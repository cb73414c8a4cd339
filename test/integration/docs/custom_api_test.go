// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// TestCustomAPITutorial follows the tutorial in an empty directory outside the repository, up to using the new API with kubectl.
func TestCustomAPITutorial(t *testing.T) {
	t.Parallel()
	require.Long(t)
	ts.SkipIfExternal(t, "the test builds a server")
	require.Programs(t, "bash", "kubectl", "make")
	const (
		tutorial = "docs/tutorials/custom-api.md"
		serve    = "go run . standalone --data-dir=data"
	)
	root, err := filepath.Abs(filepath.Join("..", "..", ".."))
	require.NoError(t, err)
	text, err := os.ReadFile(filepath.Join(root, tutorial))
	require.NoError(t, err)
	setup := regexp.MustCompile("```sh\n(.*)\n(.*)\n(.*)\n" + regexp.QuoteMeta(serve) + "\n```").FindStringSubmatch(string(text))
	steps, err := parseConsole(string(text))
	if err != nil || setup == nil || len(steps) == 0 || !strings.Contains(steps[0].command, " get ") {
		t.Fatalf("the fifth command of %s is not kubectl get: %v", tutorial, err)
	}

	dir, bin := t.TempDir(), t.TempDir()
	inTerminal := func(command string) string {
		script := strings.ReplaceAll(setup[1]+"\n"+command, "~/pinnace", "'"+root+"'")
		return inModule(t, dir, "set -e; export GOBIN='"+bin+`'; PATH="$GOBIN:$PATH"; `+script)
	}
	// registry-gen finds the checkout through the source path of one package, unless -trimpath has removed it. Test that default
	// too, without compiling the dependencies again. The prefix matches no source file, and is unique, so that Go's cache cannot
	// supply the package of another checkout.
	keepPaths := "-gcflags=github.com/pinnace-io/pinnace/cmd/registry-gen/internal/command=-trimpath=" + bin
	inTerminal(`GOFLAGS="$GOFLAGS -ldflags=-s ` + keepPaths + `" ` + setup[2])
	if help := inTerminal("registry-gen init --help"); !strings.Contains(help, root) {
		t.Errorf("--pinnace does not default to the checkout:\n%s", help)
	}
	inTerminal(setup[3])
	const compiled = "list -export -f '{{.Export}}' k8s.io/apiserver/pkg/server"
	if own, shared := inTerminal("go "+compiled), inTerminal("go -C ~/pinnace "+compiled); own != shared {
		t.Errorf("the module compiles k8s.io/apiserver to %s instead of reusing %s", own, shared)
	}
	// Build the binary, because with "go run" the server would be a child process that the test cannot control.
	inTerminal("go build -ldflags='-s -w' -o server .")
	ts.StartBinary(t, filepath.Join(dir, "server"), filepath.Join(dir, "data"))
	for i, output := range runSession(t, dir, steps) {
		checkStep(t, tutorial, steps[i], output)
	}

	// Compile the generated module's tests without linking them, to avoid linking the server a second time.
	inTerminal("go list -export -test .")
	if manifests := inModule(t, dir, "kubectl kustomize deploy"); !strings.Contains(manifests, "name: v1alpha1.toys.example.com") ||
		!strings.Contains(manifests, "kind: PriorityLevelConfiguration") {
		t.Errorf("the manifests lack the APIService or the priority level:\n%s", manifests)
	}
	if help := inModule(t, dir, `env $(sed -n 's/^ENV //p' Dockerfile) ./server backup --help`); !strings.Contains(help, "/data/toys") {
		t.Errorf("backup does not default to the image's data directory:\n%s", help)
	}
	if files := inModule(t, dir, "grep -rIl 'The Pinnace Authors' . || true"); files != "" {
		t.Errorf("files with Pinnace's copyright notice:\n%s", files)
	}
	t.Run("a new View fails the module's test until it is generated", func(t *testing.T) {
		require.Extended(t)
		const test = "go test -vet=off -ldflags=-s -run=TestGeneratedCodeIsCurrent ."
		inModule(t, dir, test)
		handlers := filepath.Join(dir, "pkg/registry/toys/robot/handlers.go")
		require.NoError(t, os.MkdirAll(filepath.Dir(handlers), 0o700))
		require.NoError(t, os.WriteFile(handlers, []byte(hidingView), 0o600))
		if output := inModule(t, dir, "! "+test); !strings.Contains(output, `run "go generate"`) {
			t.Errorf("the failure gives no remedy:\n%s", output)
		}
		inModule(t, dir, "go generate && "+test)
	})
}

const hidingView = `package robot

import (
	"context"

	"k8s.io/apiserver/pkg/authentication/user"

	"example.com/toys/pkg/apis/toys/v1alpha1"
)

type Handlers struct{}

func (Handlers) View(context.Context, user.Info, *v1alpha1.Robot) *v1alpha1.Robot { return nil }
`
