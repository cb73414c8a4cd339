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
