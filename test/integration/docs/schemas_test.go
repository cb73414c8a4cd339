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

func TestKubeconform(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test is about Pinnace")
	require.Long(t)
	require.Programs(t, "bash", "kubectl", "kubeconform")
	const page = "docs/operations/daemonsets.md"
	root, err := filepath.Abs(filepath.Join("..", "..", ".."))
	require.NoError(t, err)
	text, err := os.ReadFile(filepath.Join(root, page))
	require.NoError(t, err)
	// The page's second location, for native kinds, needs the network.
	location := regexp.MustCompile(`-schema-location '.*'`).FindString(string(text))
	paths := strings.NewReplacer("EXAMPLES", root+"/artifacts/examples", "ROOT", root, "CHECK", "kubeconform -strict -summary "+location)
	const invalid = ` | CHECK | grep -o "at '.*"`
	steps := []consoleStep{
		{command: cliSetup(t)},
		{command: "pinnace schemas schemas", output: "Wrote 12 schemas to schemas\n"},
		{
			command: "kubectl kustomize EXAMPLES/kustomize/renamed >built.yaml; CHECK -skip=ServiceAccount built.yaml EXAMPLES/renamed-*.yaml ROOT/examples/mtls/greeter.yaml",
			output:  "Summary: 5 resources found in 4 files - Valid: 4, Invalid: 0, Errors: 0, Skipped: 1\n",
		},
		{
			command: "sed s/command:/comand:/ EXAMPLES/renamed-daemonset.yaml" + invalid,
			output:  "at '/spec/template/spec/containers/0': additional properties 'comand' not allowed\n",
		},
		{
			command: `sed 's/"86400"/86400/' EXAMPLES/renamed-daemonset.yaml` + invalid,
			output:  "at '/spec/template/spec/containers/0/command/1': got number, want null or string\n",
		},
		{
			command: "pinnace schemas schemas --api-group-suffix=example.com; sed s/pinnace.dev/example.com/ EXAMPLES/renamed-csr.yaml | CHECK",
			output:  "Wrote 12 schemas to schemas\nSummary: 1 resource found parsing stdin - Valid: 1, Invalid: 0, Errors: 0, Skipped: 0\n",
		},
	}
	for i := range steps[1:] {
		steps[i+1].command = paths.Replace(steps[i+1].command)
	}
	for i, output := range runSession(t, t.TempDir(), steps) {
		checkStep(t, page, steps[i], output)
	}
}
