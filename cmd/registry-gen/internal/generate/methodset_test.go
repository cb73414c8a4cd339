// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package generate_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	widgetStorage = "pkg/registry/toys/widget/storage/zz_generated.storage.go"
	sharedTypes   = `package shared
import "context"
import "k8s.io/apiserver/pkg/authentication/user"
type NoGuests[T any] struct{}
func (*NoGuests[U]) View(context.Context, user.Info, *U) *U
type Nested[A, B any] struct{ *NoGuests[B]; *Nested[A, B] }
type Alias[T any] = Nested[int, T]
type Viewer[P any] interface{ error; View(context.Context, user.Info, P) P }
type Getter[T any] interface{ Viewer[*T]; Get(_ context.Context, namespace, name string) (*T, error) }
type Widget struct{}
type Repository interface{ Update(context.Context, *Widget) error }
type Spinner[T, R any] struct{}
func (Spinner[T, R]) SpinUp(context.Context, *T, *R) (*T, error)
type Client[T any] interface {
	View(func() error) error
	Get(context.Context, string, int) (*T, error)
	Create(context.Context, *T, int) (*T, error)
	Delete(context.Context, string) error
}
`
	memory = "memstore.Memory[v1.Widget, *v1.Widget]"
)

// withHandlersType declares "type Handlers" + definition. memstore and sync are outside the tree, like another module.
func withHandlersType(definition string, markers ...string) map[string]string {
	files := withHandlers(markers)
	delete(files, strategyFile)
	files[docFile], files["pkg/go-shared/shared.go"] = sources()[docFile], sharedTypes
	imports := fmt.Sprintf(`import ("sync"; "%[1]s/pkg/go-shared"; . "%[1]s/pkg/go-shared"; "%[1]s/internal/testing/memstore")`, module)
	files[handlersFile] = strings.NewReplacer("package widget", "package widget; "+imports, "struct{}", definition).Replace(files[handlersFile])
	return files
}

func TestPromotedMethodsAreWired(t *testing.T) {
	t.Parallel()
	const computed = "+pinnace:computed"
	for _, c := range []struct{ definition, marker, want string }{
		{"struct{ shared.NoGuests[v1.Widget]; sync.Mutex }", "", "View"},
		{"struct{ *NoGuests[toys.Widget] }", "", "View"},
		{"struct{ local }; type local struct{ shared.Alias[v1.Widget] }", "", "View"},
		{"struct{ shared.Viewer[*v1.Widget]; shared.Alias[int] }", "", "View"},
		{"= shared.NoGuests[v1.Widget]", "", "View"},
		{"shared.Nested[int, v1.Widget]", "", "View"},
		{"struct{ shared.Spinner[v1.Widget, v1.Spin] }", spinAction, "SpinUp"},
		{"struct{ " + memory + "; shared.Getter[v1.Widget] }", computed, "List Get Create Update Delete Revision Watch View"},
		{"struct{ shared.Repository }\n" + listMethod, computed, "List"},
		{"struct{ shared.Client[v1.Widget] }\n" + listMethod, computed, "List"},
	} {
		output, err := run(t, withHandlersType(c.definition, c.marker), "pkg/apis/toys")
		if err != nil {
			t.Errorf("%s: %v", c.definition, err)
			continue
		}
		calls := regexp.MustCompile(`c\.Handlers\.\w+`).FindAllString(string(output.Files[widgetStorage]), -1)
		if got := strings.ReplaceAll(strings.Join(calls, " "), "c.Handlers.", ""); got != c.want {
			t.Errorf("%s: got the methods %q, want %q", c.definition, got, c.want)
		}
		provider := string(output.Files["pkg/registry/toys/rest/zz_generated.rest.go"])
		for _, method := range []string{"View", "Get", "Create", "Update", "Delete", "Watch"} {
			if wired := strings.Contains(c.want, method); strings.Contains(provider, `"`+method+`"`) != wired {
				t.Errorf("%s: the startup check must list %s if and only if it is wired:\n%s", c.definition, method, provider)
			}
		}
	}
}

func TestPromotedMethodsAreNeverIgnored(t *testing.T) {
	t.Parallel()
	for definition, want := range map[string]string{
		"struct{ NoGuests[v1.Widget]; Viewer[*v1.Widget] }": "View is never called",
		"struct{ NoGuests[v1.Widget]; Client[v1.Widget] }":  "View is never called",
		"struct{ Alias[v1.Widget]; Client[v1.Widget] }":     "View is never called",
		"struct{ NoGuests[v1.Widget]; View bool }":          "View is never called",
		"struct{ NoGuests[v1.Spin] }":                       "View has the wrong parameters",
		"struct{ " + memory + " }":                          "+pinnace:computed: is missing",
		"struct{ shared.Missing }":                          "has no type Missing",
		"struct{ a }; type a = b; type b = a":               "refers to itself",
	} {
		if _, err := run(t, withHandlersType(definition), "pkg/apis/toys"); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", definition, err, want)
		}
	}
}

func TestViewBehindABuildConstraint(t *testing.T) {
	t.Parallel()
	files := withHandlersType("struct{ shared.Policy[v1.Widget] }")
	files["pkg/go-shared/dev.go"] = "//go:build dev\n\npackage shared\ntype Policy[T any] struct{}"
	files["pkg/go-shared/prod.go"] = "//go:build !dev\n\npackage shared\ntype Policy[T any] struct{ NoGuests[T] }"
	if _, err := run(t, files, "pkg/apis/toys"); !strings.Contains(fmt.Sprint(err), "Policy is declared with different methods") {
		t.Errorf("got %v, want an error about both declarations", err)
	}
}

func TestStoreVersionChangesOnlyWithAMarker(t *testing.T) {
	t.Parallel()
	for marker, want := range map[string]string{
		"": "would change from v1alpha1 to v1", "+pinnace:storedAs=v1": "<nil>", "+pinnace:storedAs=v3": "Widget has no version v3",
	} {
		const create = "func (Handlers) Create(context.Context, *v1.Widget) (*v1.Widget, error)"
		files := withHandlersType("struct{}\n"+listMethod+"\n"+create, "+pinnace:computed")
		output, err := run(t, files, "pkg/apis/toys")
		require.NoError(t, err)
		files[widgetStorage] = strings.Replace(string(output.Files[widgetStorage]), testTypes, testTypes+"alpha1", 1)
		files[resourceFile] = declare(resourceMarker, scopeMarker, "+pinnace:computed", marker)
		if _, err := run(t, files, "pkg/apis/toys"); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v, want %q", marker, err, want)
		}
	}
}
