// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package generate_test

import (
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	handlersFile = "pkg/registry/toys/widget/handlers.go"
	spinAction   = "+pinnace:action=spinup,request=Spin,response=Widget"
	spinMethod   = "func (Handlers) SpinUp(context.Context, *v1.Widget, *v1.Spin) (*v1.Widget, error)"
	tailMethod   = "func (*Handlers) Tail(context.Context, *v1.Widget, *v1.Spin) (http.Handler, error)"
	listMethod   = "func (Handlers) List(context.Context, handlers.Query) ([]v1.Widget, error)"

	watchMethod    = "func (Handlers) Watch(context.Context, handlers.Query, func(handlers.Change[v1.Widget]) error) error"
	revisionMethod = "func (Handlers) Revision(context.Context) (int64, error)"
)

// withHandlers returns the files of a Widget with markers and methods. The markers start on line 11, and the methods on line 8.
func withHandlers(markers []string, methods ...string) map[string]string {
	return map[string]string{
		resourceFile: declare(append([]string{resourceMarker, scopeMarker}, markers...)...),
		strategyFile: "",
		handlersFile: `package widget
import "context"
import "net/http"
import "` + module + `/pkg/apis/toys"
import "` + module + `/pkg/registry/handlers"
import v1 "` + testTypes + `"
type Handlers struct{}
` + strings.Join(methods, "\n"),
	}
}

func TestHandlersAreWired(t *testing.T) {
	t.Parallel()
	files := withHandlers([]string{spinAction + ",dryRun=true", "+pinnace:stream=tail,options=Spin", "+pinnace:computed"},
		spinMethod, tailMethod, listMethod, "func (Handlers) Get(_ context.Context, namespace, name string) (*toys.Widget, error)")
	files[docFile] = sources()[docFile]
	delete(files, strategyFile)
	output, err := run(t, files, "pkg/apis/toys")
	require.NoError(t, err)
	for file, wants := range map[string][]string{
		"pkg/apis/toys/zz_generated.install.go":                    {"Computed: true", "AddKnownTypes(version, &apiv1.Spin{})", `Request: "Spin", Response: "Widget"`, `Options: "Spin"`},
		"pkg/registry/toys/rest/zz_generated.rest.go":              {"var resourceHandlers widget.Handlers", `"widgets/spinup": storage.SpinUp`},
		"pkg/registry/toys/widget/storage/zz_generated.storage.go": {"c.Handlers.SpinUp, generichandlers.ActionOptions{DryRun: true}", "Get: c.Handlers.Get"},
	} {
		for _, want := range wants {
			if text := string(output.Files[file]); !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
				t.Errorf("%s lacks %s:\n%s", file, want, text)
			}
		}
	}
}

func TestMethodsDetermineVerbs(t *testing.T) {
	t.Parallel()
	const write = "(context.Context, *v1.Widget) (*v1.Widget, error)"
	for methods, verbs := range map[string]string{
		"":                               `"get", "list"`,
		"func (Handlers) Create" + write: `"create", "get", "list"`,
		"func (Handlers) Update" + write: `"get", "list", "patch", "update"`,
		"func (Handlers) Delete(context.Context, *v1.Widget) error": `"delete", "deletecollection", "get", "list"`,
		watchMethod + "\n" + revisionMethod:                         `"get", "list", "watch"`,
	} {
		files := withHandlers([]string{"+pinnace:computed"}, listMethod, methods)
		files[docFile] = sources()[docFile]
		delete(files, strategyFile)
		output, err := run(t, files, "pkg/apis/toys")
		require.NoError(t, err)
		if text := string(output.Files["pkg/apis/toys/zz_generated.install.go"]); !strings.Contains(text, "{"+verbs+"}") {
			t.Errorf("%s: want the verbs %s:\n%s", methods, verbs, text)
		}
	}
}

func TestHandlerProblems(t *testing.T) {
	t.Parallel()
	const (
		declared = resourceFile + ":11: "
		written  = handlersFile + ":8: "
	)
	const wantSpin = "expected func (Handlers) SpinUp(context.Context, *v1.Widget, *v1.Spin) (*v1.Widget, error)"
	one := func(marker, method, position, text string) problemCase {
		return problemCase{files: withHandlers([]string{marker}, method), want: []string{position + marker + ": " + text}}
	}
	const noMethod = "package " + module + "/pkg/registry/toys/widget has no method Handlers."
	const deleteMethod = "func (Handlers) Delete(context.Context, *v1.Widget) error"
	checkProblems(t, map[string]problemCase{
		"no method":     one(spinAction, "", declared, noMethod+"Spinup; "+strings.Replace(wantSpin, "Up", "up", 1)),
		"no List":       one("+pinnace:computed", "", declared, noMethod+"List; expected "+listMethod),
		"value":         one(spinAction, strings.Replace(spinMethod, "*v1.Spin", "v1.Spin", 1), written, "SpinUp has the wrong parameters or results; "+wantSpin),
		"other package": one(spinAction, strings.Replace(spinMethod, "*v1.Spin", "*http.Spin", 1), written, "SpinUp has the wrong parameters or results; "+wantSpin),
		"pointer items": one("+pinnace:computed", strings.Replace(listMethod, "[]", "[]*", 1), written, "List has the wrong parameters or results; expected "+listMethod),
		"no option":     one("+pinnace:action=spin,request=Spin", "", declared, "requires the option response=TYPE"),
		"reserved name": one("+pinnace:stream=watch,options=Spin", "", declared, `generated code reserves the name "watch"; rename the subresource`),
		"no type": one("+pinnace:stream=tail,options=Spun", strings.Replace(tailMethod, "Spin", "Spun", 1), declared,
			"cannot find type Spun in "+testTypes+"; for a type in another package, declare an alias in this one"),
		"no TypeMeta": one("+pinnace:stream=tail,options=Parent", strings.Replace(tailMethod, "Spin", "Parent", 1), declared,
			testTypes+".Parent is not an API type: it must embed metav1.TypeMeta, and have DeepCopyObject (generated by deepcopy-gen)"),
		"nested options": one("+pinnace:stream=tail,options=Adoption", strings.Replace(tailMethod, "Spin", "Adoption", 1), declared,
			testTypes+".Adoption.Parent cannot be a query parameter; use a string, boolean, number, metav1.Time, metav1.Duration or Quantity, or a pointer to or a slice of one"),
		"the kind as a request": one("+pinnace:action=spinup,request=Widget,response=Widget", strings.Replace(spinMethod, "v1.Spin", "v1.Widget", 1), declared,
			"Widget belongs to a resource; define a separate type. Only a response can be the kind that has the action"),
		"no marker": {
			files: withHandlers([]string{spinAction}, tailMethod, spinMethod),
			want:  []string{written + "+pinnace:stream=tail: is missing, so Tail is never called; add it to the declaration of Widget (" + resourceFile + ":9), or unexport the method"},
		},
		"computed and stored": {
			files: withHandlers([]string{"+pinnace:generation", "+pinnace:computed"}, listMethod),
			want:  []string{declared + "+pinnace:generation: on a computed resource requires the method Handlers.Update"},
		},
		"list options and Delete": {
			files: withHandlers([]string{"+pinnace:listOptions=Spin", "+pinnace:computed"},
				strings.Replace(listMethod, ") ([]", ", *v1.Spin) ([]", 1), deleteMethod),
			want: []string{declared + "+pinnace:listOptions=Spin: cannot be combined with Handlers.Create, Update, Delete or Watch"},
		},
		"orphaning without Update": {
			files: withHandlers([]string{"+pinnace:garbageCollection=OrphanDependents", "+pinnace:computed"}, listMethod, deleteMethod),
			want:  []string{declared + "+pinnace:garbageCollection=OrphanDependents: on a computed resource requires the method Handlers.Update"},
		},
		"computed and transient": {
			files: withHandlers([]string{"+pinnace:transient", "+pinnace:computed"}, listMethod),
			want:  []string{declared + "+pinnace:transient: applies only to stored resources and cannot be combined with +pinnace:computed"},
		},
		"Watch without Revision": {
			files: withHandlers([]string{"+pinnace:computed"}, listMethod, watchMethod),
			want:  []string{declared + "+pinnace:computed: " + noMethod + "Revision; expected " + revisionMethod},
		},
		"Watch with a channel": {
			files: withHandlers([]string{"+pinnace:computed"},
				"func (Handlers) Watch(context.Context, handlers.Query, chan int) error", listMethod, revisionMethod),
			want: []string{written + "+pinnace:computed: Watch has the wrong parameters or results; expected " +
				strings.Replace(watchMethod, "v1.", "", 1)},
		},
		"no such subpath": one("+pinnace:stream=tail,options=Spin,subpath=rest", tailMethod, declared,
			testTypes+`.Spin has no string field with the JSON name "rest" for the subpath`),
	})
}
