// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package openapi_test

import (
	"encoding/json"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/apiserver/pkg/features"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	utilopenapi "k8s.io/apiserver/pkg/util/openapi"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	featuregatetesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/kube-openapi/pkg/builder"
	"k8s.io/kube-openapi/pkg/builder3"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/kube-openapi/pkg/handler"
	openapiutil "k8s.io/kube-openapi/pkg/util"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/standalone"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// builtinGroups includes the standalone groups, whose generated definitions are checked here too.
func builtinGroups() []registry.Group {
	return append(builtingroups.Standalone(), standalone.WebhookGroup())
}

// served returns the definition names of every resource's client-facing types, and of the types that all API servers use.
func served(t *testing.T) []string {
	t.Helper()
	var groups []resource.Group
	for _, group := range builtinGroups() {
		groups = append(groups, group.Group)
	}
	s, err := scheme.New(scheme.Native(groups), scheme.Options{})
	require.NoError(t, err)
	objects := []any{
		&metav1.APIGroup{}, &metav1.APIGroupList{}, &metav1.APIResourceList{}, &metav1.APIVersions{},
		&metav1.DeleteOptions{}, &metav1.Patch{}, &metav1.Status{}, &metav1.WatchEvent{}, &version.Info{},
	}
	for _, group := range groups {
		for _, r := range group.Resources {
			kinds := []string{r.Kind}
			if r.Stored() {
				kinds = append(kinds, r.Kind+"List")
			}
			for _, kind := range kinds {
				object, err := s.New(group.GroupVersion().WithKind(kind))
				require.NoError(t, err)
				objects = append(objects, object)
			}
		}
	}
	var names []string
	for _, object := range objects {
		names = append(names, openapiutil.GetCanonicalTypeName(object))
	}
	return names
}

// isOwn reports whether a definition describes a Pinnace type instead of a Kubernetes one.
func isOwn(name string) bool { return !strings.HasPrefix(name, "io.k8s.") }

func servedUpstream(t *testing.T) []string {
	t.Helper()
	return slices.DeleteFunc(served(t), isOwn)
}

func upstreamDir(t *testing.T) string {
	t.Helper()
	dir, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "k8s.io/kubernetes").Output()
	if err != nil {
		t.Fatalf("could not find k8s.io/kubernetes: %v", err)
	}
	return strings.TrimSpace(string(dir))
}

// withoutEnums returns the definitions with the OpenAPIEnums feature gate off, as it is for upstream's checked-in specs.
// TestGeneratedCodeMatchesUpstream compares the enums.
func withoutEnums(t *testing.T) common.GetOpenAPIDefinitions {
	t.Helper()
	featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.OpenAPIEnums, false)
	return utilopenapi.GetOpenAPIDefinitionsWithoutDisabledFeatures(builtingroups.Definitions)
}

func readJSON(t *testing.T, name string, into any) {
	t.Helper()
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, into))
}

// toUntyped converts definitions to untyped JSON and removes x-kubernetes-group-version-kind, which comes from the scheme.
func toUntyped(t *testing.T, definitions any) map[string]map[string]any {
	t.Helper()
	text, err := json.Marshal(definitions)
	require.NoError(t, err)
	out := map[string]map[string]any{}
	require.NoError(t, json.Unmarshal(text, &out))
	for _, definition := range out {
		delete(definition, "x-kubernetes-group-version-kind")
	}
	return out
}

// compare checks that each definition in ours equals upstream's. This covers referenced types too, because the OpenAPI
// builder adds them.
func compare(t *testing.T, ours, upstream map[string]map[string]any) {
	t.Helper()
	for _, name := range servedUpstream(t) {
		if ours[name] == nil {
			t.Errorf("there is no definition of %s", name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(ours)) {
		if upstream[name] == nil {
			t.Errorf("kube-apiserver doesn't publish %s", name)
			continue
		}
		if diff := cmp.Diff(upstream[name], ours[name]); diff != "" {
			t.Errorf("%s differs from upstream's (-upstream +ours):\n%s", name, diff)
		}
	}
}

func TestDefinitionsV3MatchUpstream(t *testing.T) {
	ours, err := builder3.BuildOpenAPIDefinitionsForResources(&common.OpenAPIV3Config{
		Info:           &spec.Info{},
		GetDefinitions: withoutEnums(t),
	}, servedUpstream(t)...)
	require.NoError(t, err)

	upstream := map[string]map[string]any{}
	documents := []string{"api", "api__v1", "apis", "apis__apps", "version"}
	for _, group := range builtinGroups() {
		if clientscheme.Scheme.IsGroupRegistered(group.Name) && group.Name != "" {
			documents = append(documents, "apis__"+group.Name+"__"+group.Version)
		}
	}
	for _, name := range documents {
		var published struct {
			Components struct{ Schemas any }
		}
		readJSON(t, filepath.Join(upstreamDir(t), "api", "openapi-spec", "v3", name+"_openapi.json"), &published)
		maps.Copy(upstream, toUntyped(t, published.Components.Schemas))
	}
	compare(t, toUntyped(t, ours), upstream)
}

func TestDefinitionsV2MatchUpstream(t *testing.T) {
	ours, err := builder.BuildOpenAPIDefinitionsForResources(&common.Config{
		Info:           &spec.Info{},
		GetDefinitions: withoutEnums(t),
	}, servedUpstream(t)...)
	require.NoError(t, err)

	var published struct{ Definitions any }
	readJSON(t, filepath.Join(upstreamDir(t), "api", "openapi-spec", "swagger.json"), &published)
	compare(t, toUntyped(t, handler.PruneDefaults(ours.Definitions)), toUntyped(t, published.Definitions))
}

// schemaFunctions returns the source of a file's schema functions by name, with import names replaced by import paths.
func schemaFunctions(t *testing.T, name string) map[string]string {
	t.Helper()
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, name, nil, parser.SkipObjectResolution)
	require.NoError(t, err)
	paths := map[string]string{}
	for _, spec := range file.Imports {
		paths[spec.Name.Name] = spec.Path.Value
	}
	functions := map[string]string{}
	for _, decl := range file.Decls {
		function, ok := decl.(*ast.FuncDecl)
		if !ok || !strings.HasPrefix(function.Name.Name, "schema_") {
			continue
		}
		ast.Inspect(function, func(node ast.Node) bool {
			if selector, ok := node.(*ast.SelectorExpr); ok {
				if pkg, ok := selector.X.(*ast.Ident); ok && paths[pkg.Name] != "" {
					pkg.Name = paths[pkg.Name]
				}
			}
			return true
		})
		var text strings.Builder
		require.NoError(t, format.Node(&text, set, function))
		functions[function.Name.Name] = text.String()
	}
	return functions
}

func TestGeneratedCodeMatchesUpstream(t *testing.T) {
	t.Parallel()
	ours := schemaFunctions(t, "zz_generated.openapi.go")
	maps.Copy(ours, schemaFunctions(t, "../../../internal/pki/generated/openapi/zz_generated.openapi.go"))
	maps.Copy(ours, schemaFunctions(t, "../../../internal/standalone/generated/openapi/zz_generated.openapi.go"))
	upstream := schemaFunctions(t, filepath.Join(upstreamDir(t), "pkg", "generated", "openapi", "zz_generated.openapi.go"))
	definitions := builtingroups.Definitions(func(string) spec.Ref { return spec.Ref{} })
	if len(ours) != len(definitions) {
		t.Errorf("got %d schema functions, want one for each of the %d definitions", len(ours), len(definitions))
	}
	for definition := range definitions {
		if isOwn(definition) {
			// Skip the functions for Pinnace's own types, which have no upstream counterpart. Find them by the version and kind
			// at the end of the name: the function for com.example.fleet.v1.Ship is schema_pkg_apis_fleet_v1_Ship.
			parts := strings.Split(definition, ".")
			end := "_" + strings.Join(parts[len(parts)-2:], "_")
			maps.DeleteFunc(ours, func(name, _ string) bool { return upstream[name] == "" && strings.HasSuffix(name, end) })
		}
	}
	for name, text := range ours {
		if diff := cmp.Diff(upstream[name], text); diff != "" {
			t.Errorf("%s differs from upstream's (-upstream +ours):\n%s", name, diff)
		}
	}
}

func TestNoUnusedDefinitions(t *testing.T) {
	t.Parallel()
	definitions := builtingroups.Definitions(func(name string) spec.Ref { return spec.MustCreateRef("#/" + name) })
	reached := map[string]bool{}
	for queue := served(t); len(queue) > 0; queue = queue[1:] {
		name := queue[0]
		if reached[name] {
			continue
		}
		reached[name] = true
		definition, ok := definitions[name]
		if !ok {
			t.Errorf("there is no definition of %s", name)
		}
		queue = append(queue, definition.Dependencies...)
	}
	for name := range definitions {
		if !reached[name] {
			t.Errorf("%s is defined, but no served type refers to it", name)
		}
	}
}
