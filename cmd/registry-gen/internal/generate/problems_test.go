// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package generate_test

import (
	"errors"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/hub"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const testTypes = module + "/" + packageDir + "/testdata/api/v1"

// knownPackages lists the packages of API types that the tests use. loadOnce loads them once for all tests, because loading takes
// seconds, and ten times as long with the race detector.
var (
	knownPackages = []string{testTypes, module + "/" + packageDir + "/testdata/api/v2"}
	loadOnce      = sync.OnceValues(func() (*hub.Types, error) {
		defer debug.SetGCPercent(debug.SetGCPercent(400)) // garbage collection is a third of the loading time
		return hub.Load(knownPackages)
	})
)

var loading sync.Mutex

func loadTestTypes(paths []string) (*hub.Types, error) {
	loading.Lock()
	defer loading.Unlock()
	for _, path := range paths {
		if !slices.Contains(knownPackages, path) {
			return hub.Load(paths)
		}
	}
	return loadOnce()
}

const (
	docFile      = "pkg/apis/toys/doc.go"
	resourceFile = "pkg/apis/toys/resources.go"
	strategyFile = "pkg/registry/toys/widget/strategy.go"
)

// declare returns a resources.go that declares Widget. The first marker is on line 9.
func declare(markers ...string) string {
	return `package toys

import (
	toysv1 "` + testTypes + `"
)

// Widget is declared for a test.
//
// ` + strings.Join(markers, "\n// ") + `
type Widget = toysv1.Widget
`
}

// doc returns a doc.go. The first marker is on line 3.
func doc(markers ...string) string {
	return "// Package toys is for tests.\n//\n// " + strings.Join(markers, "\n// ") + "\npackage toys\n"
}

// strategies returns a strategy.go. The declarations start on line 6.
func strategies(declarations ...string) string {
	return `package widget

import "k8s.io/utils/clock"
import "k8s.io/apiserver/pkg/authorization/authorizer"

` + strings.Join(declarations, "\n") + "\n"
}

const (
	resourceMarker = "+pinnace:resource=widgets"
	scopeMarker    = "+pinnace:scope=Cluster"
	strategyType   = "type Strategy struct{}"
	newStrategy    = "func NewStrategy() Strategy { return Strategy{} }"
)

// sources returns a valid module. Test cases replace individual files.
func sources() map[string]string {
	return map[string]string{
		docFile:      doc("+pinnace:group=toys.example.com", "+pinnace:version=v1"),
		resourceFile: declare(resourceMarker, scopeMarker),
		strategyFile: strategies(strategyType, newStrategy),
	}
}

func run(t *testing.T, files map[string]string, dirs ...string) (*generate.Output, error) {
	t.Helper()
	tree := fstest.MapFS{}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return generate.Run(generate.Input{
		Tree: source.NewTree(tree, module), Dirs: dirs, Renderer: renderer(), Types: loadTestTypes,
	})
}

// checkProblems runs the generator for each case and compares the errors. A case's files replace the default files from
// sources(). A file with empty content is removed.
func checkProblems(t *testing.T, cases map[string]problemCase) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := sources()
			maps.Copy(files, c.files)
			maps.DeleteFunc(files, func(_, text string) bool { return text == "" })
			dirs := c.dirs
			if dirs == nil {
				dirs = []string{"pkg/apis/toys"}
			}
			output, err := run(t, files, dirs...)
			if err == nil {
				t.Fatalf("got %d files, want an error", len(output.Files))
			}
			if _, ok := errors.AsType[problem.List](err); !ok {
				t.Errorf("the error is %T, not a list of problems", err)
			}
			if diff := cmp.Diff(c.want, strings.Split(err.Error(), "\n")); diff != "" {
				t.Errorf("-want +got\n%s", diff)
			}
		})
	}
}

type problemCase struct {
	files map[string]string
	dirs  []string
	want  []string
}

func TestValidSources(t *testing.T) {
	t.Parallel()
	output, err := run(t, sources(), "pkg/apis/toys")
	require.NoError(t, err)
	want := []string{
		"pkg/apis/toys/zz_generated.install.go",
		"pkg/registry/toys/rest/zz_generated.rest.go",
		"pkg/registry/toys/widget/storage/zz_generated.storage.go",
		"pkg/registry/zz_generated.groups.go",
	}
	if diff := cmp.Diff(want, slices.Sorted(maps.Keys(output.Files))); diff != "" {
		t.Errorf("-want +got\n%s", diff)
	}
}

func TestPackageProblems(t *testing.T) {
	t.Parallel()
	checkProblems(t, map[string]problemCase{
		"unknown marker with a suggestion": {
			files: map[string]string{docFile: doc("+pinnace:gruop=toys.example.com", "+pinnace:version=v1", "+pinnace:colour=red")},
			want: []string{
				`pkg/apis/toys/doc.go:3: +pinnace:group: is missing; a declarations package requires +pinnace:group=NAME in the comment above the package clause`,
				`pkg/apis/toys/doc.go:3: +pinnace:gruop=toys.example.com: unknown marker; did you mean +pinnace:group?`,
				`pkg/apis/toys/doc.go:5: +pinnace:colour=red: unknown marker; see registry-gen --help for the supported markers`,
			},
		},
		"type marker on the package": {
			files: map[string]string{docFile: doc("+pinnace:group=toys.example.com", "+pinnace:version=v1", "+pinnace:scope=Cluster")},
			want: []string{
				`pkg/apis/toys/doc.go:5: +pinnace:scope=Cluster: belongs in the comment above a type alias, not in the comment above the package clause`,
			},
		},
		"the version is missing": {
			files: map[string]string{docFile: doc("+pinnace:group=toys.example.com")},
			want: []string{
				`pkg/apis/toys/doc.go:3: +pinnace:version: is missing; a declarations package requires +pinnace:version=VERSION in the comment above the package clause`,
			},
		},
		"invalid version and duplicate marker": {
			files: map[string]string{docFile: doc("+pinnace:group=toys.example.com", "+pinnace:version=1", "+pinnace:group=")},
			want: []string{
				`pkg/apis/toys/doc.go:4: +pinnace:version=1: "1" is not a valid version; examples: v1, v1beta1, v2alpha3`,
				`pkg/apis/toys/doc.go:5: +pinnace:group=: is duplicated; first specified on line 3`,
			},
		},
		"value on a marker that takes none": {
			files: map[string]string{docFile: doc("+pinnace:group=toys.example.com", "+pinnace:version=v1", "+pinnace:defaults=true")},
			want: []string{
				`pkg/apis/toys/doc.go:5: +pinnace:defaults=true: does not take a value; usage: +pinnace:defaults`,
			},
		},
		"defaults without defaulter-gen markers": {
			files: map[string]string{docFile: doc("+pinnace:group=toys.example.com", "+pinnace:version=v1", "+pinnace:defaults")},
			want: []string{
				`pkg/apis/toys/doc.go:5: +pinnace:defaults: RegisterDefaults is not generated; add +k8s:defaulter-gen=TypeMeta and +k8s:defaulter-gen-input=TYPES_PACKAGE to pkg/apis/toys/doc.go`,
			},
		},
		"defaulter-gen markers outside doc.go": {
			files: map[string]string{
				docFile: "",
				resourceFile: doc("+pinnace:group=toys.example.com", "+pinnace:version=v1", "+pinnace:defaults", "+k8s:defaulter-gen=TypeMeta") +
					strings.TrimPrefix(declare(resourceMarker, scopeMarker), "package toys\n"),
			},
			want: []string{
				`pkg/apis/toys/resources.go:6: +k8s:defaulter-gen: defaulter-gen reads its markers in doc.go only; move them to pkg/apis/toys/doc.go`,
			},
		},
		"missing RegisterValidations": {
			files: map[string]string{docFile: doc("+pinnace:group=toys.example.com", "+pinnace:version=v1", "+pinnace:validations")},
			want: []string{
				`pkg/apis/toys/doc.go:5: +pinnace:validations: package github.com/pinnace-io/pinnace/pkg/apis/toys has no RegisterValidations; expected func RegisterValidations(*runtime.Scheme) error`,
			},
		},
		"RegisterValidations with wrong types": {
			files: map[string]string{
				docFile:                        doc("+pinnace:group=toys.example.com", "+pinnace:version=v1", "+pinnace:validations"),
				"pkg/apis/toys/declarative.go": "package toys\n\nfunc RegisterValidations(string) error { return nil }\n",
			},
			want: []string{
				`pkg/apis/toys/declarative.go:3: +pinnace:validations: RegisterValidations has the wrong parameter or result types; expected func RegisterValidations(*runtime.Scheme) error`,
			},
		},
		"RegisterValidations without parameters": {
			files: map[string]string{
				docFile:                        doc("+pinnace:group=toys.example.com", "+pinnace:version=v1", "+pinnace:validations"),
				"pkg/apis/toys/declarative.go": "package toys\n\nfunc RegisterValidations() error { return nil }\n",
			},
			want: []string{
				`pkg/apis/toys/declarative.go:3: +pinnace:validations: RegisterValidations has the wrong number of parameters or results; expected func RegisterValidations(*runtime.Scheme) error`,
			},
		},
		"missing RegisterConversions": {
			files: map[string]string{docFile: doc("+pinnace:group=toys.example.com", "+pinnace:version=v1", "+pinnace:conversions")},
			want: []string{
				`pkg/apis/toys/doc.go:5: +pinnace:conversions: package github.com/pinnace-io/pinnace/pkg/apis/toys has no RegisterConversions; expected func RegisterConversions(*runtime.Scheme, schema.GroupVersion) error`,
			},
		},
		"RegisterConversions with wrong types": {
			files: map[string]string{
				docFile:                        doc("+pinnace:group=toys.example.com", "+pinnace:version=v1", "+pinnace:conversions"),
				"pkg/apis/toys/conversions.go": "package toys\n\nimport \"k8s.io/apimachinery/pkg/runtime\"\n\nfunc RegisterConversions(*runtime.Scheme, string) error { return nil }\n",
			},
			want: []string{
				`pkg/apis/toys/conversions.go:5: +pinnace:conversions: RegisterConversions has the wrong parameter or result types; expected func RegisterConversions(*runtime.Scheme, schema.GroupVersion) error`,
			},
		},
		"the package declares no resource": {
			files: map[string]string{resourceFile: "package toys\n"},
			want: []string{
				`pkg/apis/toys/doc.go:3: +pinnace:group=toys.example.com: the package declares no resources; add a type alias with +pinnace:resource, or delete the package to remove the group`,
			},
		},
		"two packages declare one group": {
			files: map[string]string{
				"pkg/apis/dolls/doc.go":                 strings.ReplaceAll(doc("+pinnace:group=toys.example.com", "+pinnace:version=v1"), "toys\n", "dolls\n"),
				"pkg/apis/dolls/resources.go":           strings.Replace(declare(resourceMarker, scopeMarker), "package toys", "package dolls", 1),
				"pkg/registry/dolls/widget/strategy.go": strategies(strategyType, newStrategy),
			},
			dirs: []string{"pkg/apis/toys", "pkg/apis/dolls"},
			want: []string{
				`pkg/apis/toys/doc.go:3: +pinnace:group=toys.example.com: the group is already declared in pkg/apis/dolls; a group has one hub version, declared in one package; add other versions with +pinnace:spokeVersion`,
			},
		},
		"a second version": {
			files: map[string]string{docFile: doc("+pinnace:group=toys.example.com", "+pinnace:version=v1", "+pinnace:version=v2")},
			want: []string{
				`pkg/apis/toys/doc.go:5: +pinnace:version=v2: is duplicated; first specified on line 4; a group has one hub version, declared in one package; add other versions with +pinnace:spokeVersion`,
			},
		},
		"a group without a name is not the core group": {
			files: map[string]string{
				docFile:                                doc("+pinnace:version=v1"),
				"pkg/apis/core/resources.go":           strings.Replace(declare(resourceMarker, scopeMarker), "package toys", "// +pinnace:group=\n// +pinnace:version=v1\npackage core", 1),
				"pkg/registry/core/widget/strategy.go": strategies(strategyType, newStrategy),
			},
			dirs: []string{"pkg/apis/core", "pkg/apis/toys"},
			want: []string{
				`pkg/apis/toys/doc.go:3: +pinnace:group: is missing; a declarations package requires +pinnace:group=NAME in the comment above the package clause`,
			},
		},
		"package outside apis": {
			files: map[string]string{
				"pkg/things/toys/doc.go":               doc("+pinnace:group=toys.example.com", "+pinnace:version=v1"),
				"pkg/things/toys/resources.go":         declare(resourceMarker, scopeMarker),
				"pkg/registry/toys/widget/strategy.go": strategies(strategyType, newStrategy),
			},
			dirs: []string{"pkg/things/toys"},
			want: []string{
				`pkg/things/toys/doc.go:3: +pinnace:group=toys.example.com: the package is in pkg/things/toys; declarations must be in <base>/apis/<group>, and code is generated in <base>/registry`,
			},
		},
	})
}

func TestDeclarationProblems(t *testing.T) {
	t.Parallel()
	checkProblems(t, map[string]problemCase{
		"unknown marker with a suggestion": {
			files: map[string]string{resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:shortname=wd", "+pinnace:selectableFields=spec.color", "+pinnace:wheels=4")},
			want: []string{
				`pkg/apis/toys/resources.go:11: +pinnace:shortname=wd: unknown marker; did you mean +pinnace:shortName?`,
				`pkg/apis/toys/resources.go:12: +pinnace:selectableFields=spec.color: unknown marker; did you mean +pinnace:selectableField?`,
				`pkg/apis/toys/resources.go:13: +pinnace:wheels=4: unknown marker; see registry-gen --help for the supported markers`,
			},
		},
		"misspelled prefix": {
			files: map[string]string{resourceFile: declare(resourceMarker, scopeMarker, "+pinace:shortName=wd", "+pinnace.columns", "pinnace:columns", "+k8s:other=1", "Pinnace is a boat.", "+pinnace")},
			want: []string{
				`pkg/apis/toys/resources.go:11: +pinace:shortName=wd: is not a valid marker; markers start with +pinnace:`,
				`pkg/apis/toys/resources.go:12: +pinnace.columns: is not a valid marker; markers start with +pinnace:`,
				`pkg/apis/toys/resources.go:13: pinnace:columns: is not a valid marker; markers start with +pinnace:`,
				`pkg/apis/toys/resources.go:16: +pinnace: is not a valid marker; markers start with +pinnace:`,
			},
		},
		"package marker on a type": {
			files: map[string]string{resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:validations")},
			want: []string{
				`pkg/apis/toys/resources.go:11: +pinnace:validations: belongs in the comment above the package clause, not in the comment above a type alias`,
			},
		},
		"the plural and the scope are missing": {
			files: map[string]string{resourceFile: declare("+pinnace:shortName=wd")},
			want: []string{
				`pkg/apis/toys/resources.go:10: +pinnace:resource: is missing; every declaration requires +pinnace:resource=PLURAL`,
				`pkg/apis/toys/resources.go:10: +pinnace:scope: is missing; every declaration requires +pinnace:scope=Cluster|Namespaced`,
			},
		},
		"missing, unexpected and unknown values": {
			files: map[string]string{resourceFile: declare(resourceMarker, "+pinnace:scope=namespaced", "+pinnace:shortName", "+pinnace:category=", "+pinnace:columns=yes", "+pinnace:garbageCollection=Delete", "+pinnace:hook=Deleted")},
			want: []string{
				`pkg/apis/toys/resources.go:10: +pinnace:scope=namespaced: unknown scope "namespaced"; did you mean Namespaced? supported values: Cluster, Namespaced`,
				`pkg/apis/toys/resources.go:11: +pinnace:shortName: requires a value; usage: +pinnace:shortName=NAME`,
				`pkg/apis/toys/resources.go:12: +pinnace:category=: requires a value; usage: +pinnace:category=NAME`,
				`pkg/apis/toys/resources.go:13: +pinnace:columns=yes: does not take a value; usage: +pinnace:columns`,
				`pkg/apis/toys/resources.go:14: +pinnace:garbageCollection=Delete: unknown policy "Delete"; supported values: DeleteDependents, OrphanDependents, Unsupported`,
				`pkg/apis/toys/resources.go:15: +pinnace:hook=Deleted: unknown hook "Deleted"; did you mean Delete? supported values: Delete, ReturnDeletedObject, ShouldDeleteDuringUpdate`,
			},
		},
		"invalid names": {
			files: map[string]string{resourceFile: declare("+pinnace:resource=Widgets", scopeMarker, "+pinnace:shortName=1w", "+pinnace:category=all,mine", "+pinnace:subresource=/status")},
			want: []string{
				`pkg/apis/toys/resources.go:9: +pinnace:resource=Widgets: "Widgets" is not a valid name; use lowercase letters and digits, starting with a letter`,
				`pkg/apis/toys/resources.go:11: +pinnace:shortName=1w: "1w" is not a valid name; use lowercase letters and digits, starting with a letter`,
				`pkg/apis/toys/resources.go:12: +pinnace:category=all,mine: "all,mine" is not a valid name; use lowercase letters and digits, starting with a letter`,
				`pkg/apis/toys/resources.go:13: +pinnace:subresource=/status: "/status" is not a valid name; use lowercase letters and digits, starting with a letter`,
			},
		},
		"duplicate markers and values": {
			files: map[string]string{resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:category=all", "+pinnace:category=all", "+pinnace:resetFields=status,status", "+pinnace:scope=Cluster",
				"+pinnace:hook=ReturnDeletedObject", "+pinnace:hook=ReturnDeletedObject", "+pinnace:selectableField=spec.color", "+pinnace:selectableField=spec.color")},
			want: []string{
				`pkg/apis/toys/resources.go:12: +pinnace:category=all: "all" is duplicated`,
				`pkg/apis/toys/resources.go:13: +pinnace:resetFields=status,status: "status" is duplicated`,
				`pkg/apis/toys/resources.go:14: +pinnace:scope=Cluster: is duplicated; first specified on line 10`,
				`pkg/apis/toys/resources.go:16: +pinnace:hook=ReturnDeletedObject: is duplicated; first specified on line 15`,
				`pkg/apis/toys/resources.go:18: +pinnace:selectableField=spec.color: "spec.color" is duplicated`,
			},
		},
		"verbs are unknown or given twice": {
			files: map[string]string{resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:verbs=get,list,lists,get,replace")},
			want: []string{
				`pkg/apis/toys/resources.go:11: +pinnace:verbs=get,list,lists,get,replace: "get" is duplicated`,
				`pkg/apis/toys/resources.go:11: +pinnace:verbs=get,list,lists,get,replace: unknown verb "lists"; did you mean list? supported values: create, delete, deletecollection, get, list, patch, update, watch`,
				`pkg/apis/toys/resources.go:11: +pinnace:verbs=get,list,lists,get,replace: unknown verb "replace"; supported values: create, delete, deletecollection, get, list, patch, update, watch`,
			},
		},
		"patch without update": {
			files: map[string]string{resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:verbs=get,patch")},
			want:  []string{`pkg/apis/toys/resources.go:11: +pinnace:verbs=get,patch: patch requires get and update`},
		},
		"get and update without patch": {
			files: map[string]string{resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:verbs=get,update")},
			want:  []string{`pkg/apis/toys/resources.go:11: +pinnace:verbs=get,update: get and update imply patch; add patch, or remove get or update`},
		},
		"watch without list": {
			files: map[string]string{resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:verbs=get,watch")},
			want:  []string{`pkg/apis/toys/resources.go:11: +pinnace:verbs=get,watch: watch requires list`},
		},
		"hooks that are bypassed or never called": {
			files: map[string]string{
				resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:verbs=deletecollection,get,list", "+pinnace:hook=Delete", "+pinnace:hook=ReturnDeletedObject", "+pinnace:hook=ShouldDeleteDuringUpdate"),
				strategyFile: strategies(strategyType, newStrategy, "func Delete(a, b, c int) (x, y, z int)", "func ShouldDeleteDuringUpdate(a, b, c, d int) bool"),
			},
			want: []string{
				`pkg/apis/toys/resources.go:12: +pinnace:hook=Delete: deletecollection would bypass the hook; omit it from +pinnace:verbs`,
				`pkg/apis/toys/resources.go:12: +pinnace:hook=Delete: is never called; +pinnace:verbs does not include delete`,
				`pkg/apis/toys/resources.go:13: +pinnace:hook=ReturnDeletedObject: is never called; +pinnace:verbs does not include delete`,
				`pkg/apis/toys/resources.go:14: +pinnace:hook=ShouldDeleteDuringUpdate: is never called; +pinnace:verbs does not include update`,
			},
		},
		"invalid subresource options": {
			files: map[string]string{
				resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:subresource=status,reset=spec,get=no", "+pinnace:subresource=status", "+pinnace:subresource=columns", "+pinnace:subresource=widget", "+pinnace:subresource=paint,get=false,get=true"),
				strategyFile: strategies(strategyType, newStrategy, "func NewStatusStrategy() StatusStrategy", "func NewPaintStrategy() PaintStrategy"),
			},
			want: []string{
				`pkg/apis/toys/resources.go:11: +pinnace:subresource=status,reset=spec,get=no: unknown option "reset"; supported values: resetFields, get, table`,
				`pkg/apis/toys/resources.go:11: +pinnace:subresource=status,reset=spec,get=no: unknown value of get "no"; supported values: true, false`,
				`pkg/apis/toys/resources.go:12: +pinnace:subresource=status: "status" is duplicated`,
				`pkg/apis/toys/resources.go:13: +pinnace:subresource=columns: generated code reserves the name "columns"; rename the subresource`,
				`pkg/apis/toys/resources.go:14: +pinnace:subresource=widget: generated code reserves the name "widget"; rename the subresource`,
				`pkg/apis/toys/resources.go:15: +pinnace:subresource=paint,get=false,get=true: "get" is duplicated`,
			},
		},
		"subresource named scale": {
			files: map[string]string{
				resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:subresource=scale"),
				strategyFile: strategies(strategyType, newStrategy, "func NewScaleStrategy() ScaleStrategy"),
			},
			want: []string{
				`pkg/apis/toys/resources.go:11: +pinnace:subresource=scale: clients expect an autoscaling/v1 Scale from /scale, but this subresource would return the whole object; use +pinnace:scale`,
			},
		},
		"two resources share names": {
			files: map[string]string{
				resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:shortName=wd", "+pinnace:shortName=box") + `
// Box is a second one.
//
// +pinnace:resource=widgets
// +pinnace:scope=Cluster
// +pinnace:shortName=wd
type Box = toysv1.Box
`,
				"pkg/registry/toys/box/strategy.go": strategies(strategyType, newStrategy),
			},
			want: []string{
				`pkg/apis/toys/resources.go:12: +pinnace:shortName=box: "box" is already used by Box (pkg/apis/toys/resources.go:17); names must be unique within a group`,
				`pkg/apis/toys/resources.go:17: +pinnace:resource=widgets: "widgets" is already used by Widget (pkg/apis/toys/resources.go:9); names must be unique within a group`,
				`pkg/apis/toys/resources.go:19: +pinnace:shortName=wd: "wd" is already used by Widget (pkg/apis/toys/resources.go:9); names must be unique within a group`,
			},
		},
		"not an alias of an imported type": {
			files: map[string]string{
				resourceFile: strings.Replace(declare(resourceMarker, scopeMarker), "type Widget = toysv1.Widget", "type Widget toysv1.Widget", 1),
				"pkg/apis/toys/others.go": `package toys

import . "strings"

// +pinnace:resource=things
// +pinnace:scope=Cluster
type Thing = Other

type Other = Builder
`,
			},
			want: []string{
				`pkg/apis/toys/doc.go:3: +pinnace:group=toys.example.com: the package declares no resources; add a type alias with +pinnace:resource, or delete the package to remove the group`,
				`pkg/apis/toys/others.go:7: +pinnace:resource=things: Thing is not an alias of a type from another package; expected "type Kind = package.Kind"`,
				`pkg/apis/toys/resources.go:11: +pinnace:resource=widgets: Widget is not an alias of a type from another package; expected "type Kind = package.Kind"`,
			},
		},
		"the alias must have the same name as its type": {
			files: map[string]string{resourceFile: strings.Replace(declare(resourceMarker, scopeMarker), "type Widget =", "type Toy =", 1)},
			want: []string{
				`pkg/apis/toys/resources.go:11: +pinnace:resource=widgets: the alias Toy must have the same name as its type Widget, which is the API kind`,
			},
		},
		"unattached markers": {
			files: map[string]string{resourceFile: declare(resourceMarker, scopeMarker) + `
// +pinnace:columns

// No markers here.
func f() {
	/*
	   +pinnace:scope=Cluster */
}
`},
			want: []string{
				`pkg/apis/toys/resources.go:13: +pinnace:columns: is not attached to a declaration; put markers in the comment above the package clause or in the comment above a type alias, with no blank line in between`,
				`pkg/apis/toys/resources.go:18: +pinnace:scope=Cluster: is not attached to a declaration; put markers in the comment above the package clause or in the comment above a type alias, with no blank line in between`,
			},
		},
		"not a declarations package": {
			files: map[string]string{"pkg/apis/others/others.go": strings.Replace(declare(resourceMarker, scopeMarker), "package toys", "package others", 1)},
			dirs:  []string{"pkg/apis/others", "pkg/apis/toys", "pkg/apis/nothing"},
			want: []string{
				`pkg/apis/others/others.go:9: +pinnace:resource=widgets: not a declarations package: +pinnace:group is missing in the comment above the package clause`,
			},
		},
	})
}

func TestTypeProblems(t *testing.T) {
	t.Parallel()
	declareKind := func(kind string) map[string]string {
		return map[string]string{resourceFile: strings.Replace(declare(resourceMarker, scopeMarker), "type Widget = toysv1.Widget", "type "+kind+" = toysv1."+kind, 1),
			"pkg/registry/toys/" + strings.ToLower(kind) + "/strategy.go": strategies(strategyType, newStrategy)}
	}
	checkProblems(t, map[string]problemCase{
		"there is no such type": {
			files: declareKind("Wodget"),
			want:  []string{`pkg/apis/toys/resources.go:9: +pinnace:resource=widgets: cannot find type Wodget in ` + testTypes},
		},
		"the type is not a struct": {
			files: declareKind("Size"),
			want:  []string{`pkg/apis/toys/resources.go:9: +pinnace:resource=widgets: cannot find type Size in ` + testTypes},
		},
		"the type is not an API object": {
			files: declareKind("Part"),
			want:  []string{`pkg/apis/toys/resources.go:9: +pinnace:resource=widgets: ` + testTypes + `.Part is not an API object: it must have TypeMeta, ObjectMeta and DeepCopyObject (generated by deepcopy-gen)`},
		},
		"a generated package has the name of the type": {
			files: declareKind("REST"),
			want: []string{
				`pkg/apis/toys/resources.go:9: +pinnace:resource=widgets: cannot find type REST in ` + testTypes,
				`pkg/apis/toys/resources.go:11: +pinnace:resource=widgets: generated code reserves the name REST; rename the type`,
			},
		},
		"the type has no OpenAPI model name": {
			files: declareKind("Nameless"),
			want: []string{`pkg/apis/toys/resources.go:9: +pinnace:resource=widgets: ` + testTypes + `.Nameless has no OpenAPIModelName(); ` +
				`run registry-gen with --all, or add +k8s:openapi-model-package=NAME to the package's doc.go and run openapi-gen`},
		},
		"cannot find list type": {
			files: declareKind("Lonely"),
			want:  []string{`pkg/apis/toys/resources.go:9: +pinnace:resource=widgets: cannot find list type LonelyList with a ListMeta in ` + testTypes},
		},
		"fields do not exist": {
			files: map[string]string{
				resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:resetFields=spec,stats", "+pinnace:selectableField=spec.colour", "+pinnace:selectableField=status.phase.name",
					"+pinnace:subresource=status,resetFields=spec.tags.first;spec.wheels"),
				strategyFile: strategies(strategyType, newStrategy, "func NewStatusStrategy() StatusStrategy"),
			},
			want: []string{
				`pkg/apis/toys/resources.go:11: +pinnace:resetFields=spec,stats: Widget has no field stats; did you mean status?`,
				`pkg/apis/toys/resources.go:12: +pinnace:selectableField=spec.colour: Widget has no field spec.colour; did you mean spec.color?`,
				`pkg/apis/toys/resources.go:13: +pinnace:selectableField=status.phase.name: status.phase is not a struct; cannot resolve status.phase.name`,
				`pkg/apis/toys/resources.go:14: +pinnace:subresource=status,resetFields=spec.tags.first;spec.wheels: Widget has no field spec.wheels`,
				`pkg/apis/toys/resources.go:14: +pinnace:subresource=status,resetFields=spec.tags.first;spec.wheels: spec.tags is not a struct; cannot resolve spec.tags.first`,
			},
		},
		"invalid field paths": {
			files: map[string]string{resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:resetFields=spec;status", "+pinnace:selectableField=spec..color", "+pinnace:selectableField==metadata.name",
				"+pinnace:selectableField=Color()")},
			want: []string{
				`pkg/apis/toys/resources.go:11: +pinnace:resetFields=spec;status: "spec;status" is not a valid field path; use JSON field names separated by dots, such as status.conditions`,
				`pkg/apis/toys/resources.go:12: +pinnace:selectableField=spec..color: "spec..color" is not a valid field path; use JSON field names separated by dots, such as status.conditions`,
				`pkg/apis/toys/resources.go:13: +pinnace:selectableField==metadata.name: the label before = is empty`,
				`pkg/apis/toys/resources.go:14: +pinnace:selectableField=Color(): Widget has no field Color()`,
			},
		},
		"status subresource without a status field": {
			files: map[string]string{
				resourceFile:                        strings.ReplaceAll(declare(resourceMarker, scopeMarker, "+pinnace:subresource=status"), "Widget", "Box"),
				"pkg/registry/toys/box/strategy.go": strategies(strategyType, newStrategy, "func NewStatusStrategy() StatusStrategy"),
			},
			want: []string{`pkg/apis/toys/resources.go:11: +pinnace:subresource=status: Box has no field status`},
		},
		"unsupported selectable fields": {
			files: map[string]string{resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:selectableField=spec.count", "+pinnace:selectableField=spec.tags", "+pinnace:selectableField=spec.label",
				"+pinnace:selectableField=spec.parent.name", "+pinnace:selectableField=spec", "+pinnace:selectableField=metadata.name")},
			want: []string{
				`pkg/apis/toys/resources.go:12: +pinnace:selectableField=spec.tags: spec.tags has type []string; selectable fields must be strings, booleans or integers`,
				`pkg/apis/toys/resources.go:15: +pinnace:selectableField=spec: spec has type WidgetSpec; selectable fields must be strings, booleans or integers`,
				`pkg/apis/toys/resources.go:16: +pinnace:selectableField=metadata.name: metadata.name does not need a marker; it is always selectable on objects that have it`,
			},
		},
	})
}

func TestHandWrittenCodeProblems(t *testing.T) {
	t.Parallel()
	checkProblems(t, map[string]problemCase{
		"the strategy is in a misnamed directory": {
			files: map[string]string{strategyFile: "", "pkg/registry/toys/widgets/strategy.go": strategies(strategyType, newStrategy)},
			want: []string{
				`pkg/registry/toys/widgets/strategy.go:7: NewStrategy: is never called; a strategy must be in pkg/registry/toys/<lowercase kind>`,
			},
		},
		"no strategy resets the declared fields": {
			files: map[string]string{strategyFile: "", resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:resetFields=status")},
			want: []string{
				`pkg/apis/toys/resources.go:9: +pinnace:resource=widgets: package github.com/pinnace-io/pinnace/pkg/registry/toys/widget has no constructor NewStrategy; expected func NewStrategy() Strategy, with optional parameters clock.PassiveClock, authorizer.Authorizer`,
			},
		},
		"syntax error in the strategy package": {
			files: map[string]string{strategyFile: "package widget\n\nfunc {\n"},
			want: []string{
				`pkg/apis/toys/resources.go:9: +pinnace:resource=widgets: could not read pkg/registry/toys/widget: pkg/registry/toys/widget/strategy.go:3:6: expected 'IDENT', found '{'`,
			},
		},
		"constructors and hooks are missing": {
			files: map[string]string{
				resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:columns", "+pinnace:subresource=status", "+pinnace:verbs=delete,get,patch,update", "+pinnace:hook=Delete", "+pinnace:hook=ShouldDeleteDuringUpdate", "+pinnace:normalize=NormalizeWidget", "+pinnace:new=NewWidget", "+pinnace:metadataView=View"),
				strategyFile: strategies(strategyType, "func (Strategy) NewStrategy() Strategy { return Strategy{} }"),
			},
			want: []string{
				`pkg/apis/toys/resources.go:9: +pinnace:resource=widgets: package github.com/pinnace-io/pinnace/pkg/registry/toys/widget has no constructor NewStrategy; expected func NewStrategy() Strategy, with optional parameters clock.PassiveClock, authorizer.Authorizer`,
				`pkg/apis/toys/resources.go:11: +pinnace:columns: package github.com/pinnace-io/pinnace/pkg/registry/toys/widget has no constructor NewColumns; expected func NewColumns() Columns, with optional parameters clock.PassiveClock`,
				`pkg/apis/toys/resources.go:12: +pinnace:subresource=status: package github.com/pinnace-io/pinnace/pkg/registry/toys/widget has no constructor NewStatusStrategy; expected func NewStatusStrategy() StatusStrategy, with optional parameters clock.PassiveClock, authorizer.Authorizer, Strategy`,
				`pkg/apis/toys/resources.go:14: +pinnace:hook=Delete: package github.com/pinnace-io/pinnace/pkg/registry/toys/widget has no Delete; expected func Delete(context.Context, *registry.Store, strategy.DeleteRequest) (runtime.Object, bool, error)`,
				`pkg/apis/toys/resources.go:15: +pinnace:hook=ShouldDeleteDuringUpdate: package github.com/pinnace-io/pinnace/pkg/registry/toys/widget has no ShouldDeleteDuringUpdate; expected func ShouldDeleteDuringUpdate(ctx context.Context, key string, obj, existing *Widget) bool`,
				`pkg/apis/toys/resources.go:16: +pinnace:normalize=NormalizeWidget: package github.com/pinnace-io/pinnace/pkg/apis/toys has no NormalizeWidget; expected func NormalizeWidget(*Widget) error`,
				`pkg/apis/toys/resources.go:17: +pinnace:new=NewWidget: package github.com/pinnace-io/pinnace/pkg/apis/toys has no NewWidget; expected func NewWidget() *Widget`,
				`pkg/apis/toys/resources.go:18: +pinnace:metadataView=View: package github.com/pinnace-io/pinnace/pkg/apis/toys has no View; expected func View(*Widget) *Widget`,
			},
		},
		"unsupported constructor parameters": {
			files: map[string]string{
				resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:columns", "+pinnace:subresource=status"),
				strategyFile: strategies(
					strategyType,
					"func NewStrategy(now clock.Clock, all ...*http.Client) Strategy { return Strategy{} }",
					"type Columns struct{}",
					"func NewColumns(a, b clock.PassiveClock, c authorizer.Authorizer) Columns { return Columns{} }",
					"type StatusStrategy struct{}",
					"func NewStatusStrategy(main Strategy, now clock.PassiveClock, who map[string][]func()) (StatusStrategy, bool) { return StatusStrategy{}, true }",
				),
			},
			want: []string{
				`pkg/registry/toys/widget/strategy.go:7: +pinnace:resource=widgets: NewStrategy has a parameter of unsupported type ...*http.Client; supported types: clock.PassiveClock, authorizer.Authorizer, and named types that the server's Setup provides`,
				`pkg/registry/toys/widget/strategy.go:7: +pinnace:resource=widgets: NewStrategy has a parameter of unsupported type clock.Clock; supported types: clock.PassiveClock, authorizer.Authorizer, and named types that the server's Setup provides`,
				`pkg/registry/toys/widget/strategy.go:9: +pinnace:columns: NewColumns has a parameter of unsupported type authorizer.Authorizer; supported types: clock.PassiveClock, and named types that the server's Setup provides`,
				`pkg/registry/toys/widget/strategy.go:9: +pinnace:columns: NewColumns has more than one parameter of type clock.PassiveClock`,
				`pkg/registry/toys/widget/strategy.go:11: +pinnace:subresource=status: NewStatusStrategy has a parameter of unsupported type map[string][]func; supported types: clock.PassiveClock, authorizer.Authorizer, Strategy, and named types that the server's Setup provides`,
				`pkg/registry/toys/widget/strategy.go:11: +pinnace:subresource=status: NewStatusStrategy must return StatusStrategy or (StatusStrategy, error)`,
			},
		},
		"functions without their markers": {
			files: map[string]string{
				"pkg/apis/toys/functions.go": "package toys\n\nfunc NormalizeWidget() {}\n\nfunc RegisterValidations() {}\n\nfunc RegisterConversions() {}\n\nfunc SetDefaults_Widget() {}\n\nfunc SetDefaults_Box() {}\n",
				strategyFile: strategies(strategyType, newStrategy,
					"func NewColumns() Columns { return Columns{} }",
					"func NewStatusStrategy() StatusStrategy { return StatusStrategy{} }",
					"func ShouldDeleteDuringUpdate() bool { return true }",
					"func Delete(a, b int, c string) {}",
				),
				"pkg/registry/toys/widget/delete.go": "package widget\n\nimport \"example.com/strategy\"\n\nfunc Deleted(a, b int, c strategy.DeleteRequest) {}\n",
			},
			want: []string{
				`pkg/apis/toys/functions.go:3: +pinnace:normalize=NormalizeWidget: is missing, so NormalizeWidget is never called; add it to the declaration of Widget (pkg/apis/toys/resources.go:9)`,
				`pkg/apis/toys/functions.go:5: +pinnace:validations: is missing, so RegisterValidations is never called; add it to the comment above the package clause (pkg/apis/toys/doc.go:3)`,
				`pkg/apis/toys/functions.go:7: +pinnace:conversions: is missing, so RegisterConversions is never called; add it to the comment above the package clause (pkg/apis/toys/doc.go:3)`,
				`pkg/apis/toys/functions.go:9: +pinnace:defaults: is missing, so SetDefaults_Widget is never called; add it to the comment above the package clause (pkg/apis/toys/doc.go:3)`,
				`pkg/registry/toys/widget/strategy.go:8: +pinnace:columns: is missing, so NewColumns is never called; add it to the declaration of Widget (pkg/apis/toys/resources.go:9)`,
				`pkg/registry/toys/widget/strategy.go:9: +pinnace:subresource=status: is missing, so NewStatusStrategy is never called; add it to the declaration of Widget (pkg/apis/toys/resources.go:9)`,
				`pkg/registry/toys/widget/strategy.go:10: +pinnace:hook=ShouldDeleteDuringUpdate: is missing, so ShouldDeleteDuringUpdate is never called; add it to the declaration of Widget (pkg/apis/toys/resources.go:9)`,
			},
		},
		"served, duplicate or invalid decoded version": {
			files: map[string]string{
				resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:decodedVersion=v1", "+pinnace:decodedVersion=v1beta1", "+pinnace:decodedVersion=v1beta1", "+pinnace:decodedVersion=V2"),
			},
			want: []string{
				`pkg/apis/toys/resources.go:11: +pinnace:decodedVersion=v1: v1 is the served version, which is always decoded`,
				`pkg/apis/toys/resources.go:13: +pinnace:decodedVersion=v1beta1: "v1beta1" is duplicated`,
				`pkg/apis/toys/resources.go:14: +pinnace:decodedVersion=V2: "V2" is not a valid name; use lowercase letters and digits, starting with a letter`,
			},
		},
		"the stored version is not decoded": {
			files: map[string]string{resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:storedAs=v1beta1")},
			want:  []string{`pkg/apis/toys/resources.go:11: +pinnace:storedAs=v1beta1: stored objects could not be read; add +pinnace:decodedVersion=v1beta1`},
		},
		"Delete function without the hook marker": {
			files: map[string]string{
				"pkg/registry/toys/widget/delete.go": "package widget\n\nimport \"example.com/strategy\"\n\nfunc Delete(a, b int, c strategy.DeleteRequest) {}\n",
			},
			want: []string{
				`pkg/registry/toys/widget/delete.go:5: +pinnace:hook=Delete: is missing, so Delete is never called; add it to the declaration of Widget (pkg/apis/toys/resources.go:9)`,
			},
		},
		"unexported functions": {
			files: map[string]string{
				resourceFile: declare(resourceMarker, scopeMarker, "+pinnace:normalize=normalizeWidget", "+pinnace:new=newWidget", "+pinnace:metadataView=view",
					"+pinnace:selectableField=colour=color()"),
				"pkg/apis/toys/functions.go": "package toys\n\nfunc normalizeWidget(*Widget) error\n\nfunc newWidget() *Widget\n\nfunc view(*Widget) *Widget\n",
				strategyFile:                 strategies(strategyType, newStrategy, "func color(*toysv1.Widget) string"),
			},
			want: []string{
				`pkg/apis/toys/resources.go:12: +pinnace:new=newWidget: another package calls newWidget, so it must be exported`,
				`pkg/apis/toys/resources.go:13: +pinnace:metadataView=view: another package calls view, so it must be exported`,
				`pkg/apis/toys/resources.go:14: +pinnace:selectableField=colour=color(): another package calls color, so it must be exported`,
			},
		},
		"wrong number of parameters": {
			files: map[string]string{
				resourceFile:                 declare(resourceMarker, scopeMarker, "+pinnace:normalize=NormalizeWidget", "+pinnace:verbs=delete", "+pinnace:hook=Delete"),
				"pkg/apis/toys/normalize.go": "package toys\n\nfunc NormalizeWidget(a, b int) error { return nil }\n",
				strategyFile:                 strategies(strategyType, newStrategy, "func Delete() {}"),
			},
			want: []string{
				`pkg/apis/toys/normalize.go:3: +pinnace:normalize=NormalizeWidget: NormalizeWidget has the wrong number of parameters or results; expected func NormalizeWidget(*Widget) error`,
				`pkg/registry/toys/widget/strategy.go:8: +pinnace:hook=Delete: Delete has the wrong number of parameters or results; expected func Delete(context.Context, *registry.Store, strategy.DeleteRequest) (runtime.Object, bool, error)`,
			},
		},
	})
}

// A missing type package must not hide the errors in other packages.
func TestMissingTypePackage(t *testing.T) {
	require.FullRun(t)
	t.Parallel()
	files := sources()
	files[resourceFile] = declare(resourceMarker, scopeMarker, "+pinnace:selectableField=spec.colour")
	files["pkg/apis/toys/others.go"] = `package toys

import nov1 "` + testTypes + `/no/v1"

// +pinnace:resource=things
// +pinnace:scope=Cluster
type Thing = nov1.Thing
`
	files["pkg/registry/toys/thing/strategy.go"] = strategies(strategyType, newStrategy)
	_, err := run(t, files, "pkg/apis/toys")
	var problems problem.List
	if !errors.As(err, &problems) || len(problems) != 2 {
		t.Fatalf("got %v, want two problems", err)
	}
	if got, want := problems[0].Error(), "pkg/apis/toys/others.go:5: +pinnace:resource=things: could not load "+testTypes+"/no/v1: "; !strings.HasPrefix(got, want) || strings.Contains(got, "\n") {
		t.Errorf("got %q, want one line that starts with %q", got, want)
	}
	want := "pkg/apis/toys/resources.go:11: +pinnace:selectableField=spec.colour: Widget has no field spec.colour; did you mean spec.color?"
	if diff := cmp.Diff(want, problems[1].Error()); diff != "" {
		t.Errorf("-want +got\n%s", diff)
	}
}
