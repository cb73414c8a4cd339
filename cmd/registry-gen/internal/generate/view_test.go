// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package generate_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const viewFile = "pkg/registry/toys/widget/view.go"

// withView returns the files of a Widget whose type receiver has a View method, on line 7. The markers start on line 11.
func withView(receiver string, markers ...string) map[string]string {
	return map[string]string{
		docFile:      sources()[docFile],
		resourceFile: declare(append([]string{resourceMarker, scopeMarker}, markers...)...),
		viewFile: `package widget
import "context"
import "k8s.io/apiserver/pkg/authentication/user"
import v1 "` + testTypes + `"
type Handlers struct{ field other }
type other struct{}
func (` + receiver + `) View(context.Context, user.Info, *v1.Widget) *v1.Widget
`,
	}
}

// examples/fleet tests the standard verbs, status and scale on a server.
func TestViewWrapsRestrictedEndpoints(t *testing.T) {
	t.Parallel()
	files := withView("Handlers", "+pinnace:verbs=delete,get,list", "+pinnace:hook=Delete")
	files[viewFile] += "func Delete(a, b, c int) (d, e, f int)"
	output, err := run(t, files, "pkg/apis/toys")
	require.NoError(t, err)
	text := string(output.Files["pkg/registry/toys/widget/storage/zz_generated.storage.go"])
	for _, want := range []string{"&REST{store: genericview.New(c.Scheme, c.Handlers.View).Store(store)", "r.store.DeleteWith(ctx, widget.Delete, strategy.DeleteRequest{"} {
		if !strings.Contains(text, want) {
			t.Errorf("the storage lacks %s:\n%s", want, text)
		}
	}
	if regexp.MustCompile(`store +\*genericregistry`).MatchString(text) {
		t.Errorf("an endpoint has a store without the view:\n%s", text)
	}
}

func TestViewProblems(t *testing.T) {
	t.Parallel()
	both := withView("Handlers", "+pinnace:metadataView=Metadata")
	both[resourceFile] += "\nfunc Metadata(w *Widget) *Widget { return w }\n"
	mistyped := withView("Handlers")
	mistyped[viewFile] = strings.Replace(mistyped[viewFile], "context.Context, ", "", 1)
	checkProblems(t, map[string]problemCase{
		"signature": {files: mistyped, want: []string{viewFile +
			":7: View has the wrong parameters or results; expected func (Handlers) View(context.Context, user.Info, *v1.Widget) *v1.Widget"}},
		"another type": {files: withView("other"), want: []string{viewFile +
			":7: View is never called, so it hides nothing; declare it on the type Handlers or on a type that it embeds, for a stored or computed resource"}},
		"metadataView": {files: both, want: []string{resourceFile + ":11: +pinnace:metadataView=Metadata: cannot be combined with the method Handlers.View"}},
	})
}
