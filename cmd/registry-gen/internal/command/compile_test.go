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
			"go.mod":           {Data: []byte("module example.com/toys\ngo 1.26.0\n")},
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

func TestCheckCompilesNamesTheStrategy(t *testing.T) {
	for method, want := range map[string]string{
		"func (strategy) Validate() error { return nil }":    "robot/validate.go",
		"func (*strategy) Validate() []error { return nil }": "robot/validate.go",
		"": "robot/strategy.go",
	} {
		generated := map[string][]byte{
			"robot/generated.go": []byte("package robot\ntype Strategy interface{ Validate() []error }"),
			"rest/generated.go":  []byte("package rest\nimport `example.com/toys/robot`\nvar _ robot.Strategy = robot.NewStrategy()"),
		}
		root := t.TempDir()
		require.NoError(t, os.CopyFS(root, fstest.MapFS{
			"go.mod":             {Data: []byte("module example.com/toys\ngo 1.26.0\n")},
			"robot/generated.go": {Data: generated["robot/generated.go"]},
			"rest/generated.go":  {Data: generated["rest/generated.go"]},
			"robot/strategy.go":  {Data: []byte("package robot\ntype strategy struct{}\nfunc NewStrategy() strategy { return strategy{} }")},
			"robot/validate.go":  {Data: []byte("package robot\n" + method)},
		}))
		if err := checkCompiles(root, generated, &strings.Builder{}); !strings.HasPrefix(fmt.Sprint(err), want+": strategy needs the method Validate") {
			t.Errorf("%q: got the error %v, want one for %s", method, err, want)
		}
	}
}
