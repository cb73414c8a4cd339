// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestCheckCompiles(t *testing.T) {
	const broken = "var _ int = `text`"
	for name, test := range map[string]struct{ generated, handWritten, want string }{
		"valid":             {want: "first time)\n<nil>"},
		"generated code":    {generated: broken, want: "the generated code does not compile"},
		"hand-written code": {handWritten: broken, want: "errors outside it"},
		"missing module":    {generated: `import _ "example.com/missing"`, want: "errors outside it"},
	} {
		root := t.TempDir()
		generated := []byte("package api\n" + test.generated)
		require.NoError(t, os.CopyFS(root, fstest.MapFS{
			"go.mod":           {Data: []byte("module example.com/toys\ngo 1.27.0\n")},
			"api/generated.go": {Data: generated},
			"api/types.go":     {Data: []byte("package api\n" + test.handWritten)},
		}))
		var progress strings.Builder
		err := checkCompiles(root, map[string][]byte{"api/generated.go": generated}, &progress)
		if got := fmt.Sprint(progress.String(), err); !strings.Contains(got, test.want) || (err != nil) != (test.generated == broken) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestCheckCompilesHasOneMessage(t *testing.T) {
	const assignment = "var _ robot.Strategy = robot.NewStrategy()"
	for _, test := range []struct{ method, use string }{
		{"func (strategy) Validate() error { return nil }", "func validate() []error { return robot.NewStrategy().Validate() }"},
		{"func (strategy) Validate() error { return nil }", assignment},
		{"func (*strategy) Validate() []error { return nil }", assignment},
		{"", assignment},
		{"", "type robot struct{}\nvar _ = robot.NewStrategy"},
	} {
		generated := map[string][]byte{
			"robot/generated.go": []byte("package robot\ntype Strategy interface{ Validate() []error }"),
			"rest/generated.go":  []byte("package rest\nimport `example.com/toys/robot`\n" + test.use),
		}
		root := t.TempDir()
		require.NoError(t, os.CopyFS(root, fstest.MapFS{
			"go.mod":             {Data: []byte("module example.com/toys\ngo 1.27.0\n")},
			"robot/generated.go": {Data: generated["robot/generated.go"]},
			"rest/generated.go":  {Data: generated["rest/generated.go"]},
			"robot/strategy.go":  {Data: []byte("package robot\ntype strategy struct{}\nfunc NewStrategy() strategy { return strategy{} }\n" + test.method)},
		}))
		message, details, _ := strings.Cut(fmt.Sprint(checkCompiles(root, generated, &strings.Builder{})), "\n")
		if !strings.Contains(message, "signature") || !strings.Contains(message, "rename") || !strings.Contains(details, "rest/generated.go:") {
			t.Errorf("%+v: got %q and %q, want both remedies and the compiler's errors", test, message, details)
		}
	}
}
