// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package openapi

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime/schema"
	openapinamer "k8s.io/apiserver/pkg/endpoints/openapi"
	genericapiserver "k8s.io/apiserver/pkg/server"
	openapibuilder3 "k8s.io/kube-openapi/pkg/builder3"
	openapiutil "k8s.io/kube-openapi/pkg/util"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

func newConfig(t *testing.T, served []scheme.Served) (*genericapiserver.Config, *openapinamer.DefinitionNamer) {
	t.Helper()
	s, err := scheme.New(served, scheme.Options{})
	require.NoError(t, err)
	config := genericapiserver.NewConfig(s.Codecs)
	Apply(config, s, served, builtingroups.Definitions)
	return config, openapinamer.NewDefinitionNamer(s.Scheme)
}

func kindsOf(t *testing.T, extensions spec.Extensions) []string {
	t.Helper()
	if extensions == nil {
		return nil
	}
	data, err := json.Marshal(extensions[groupVersionKinds])
	require.NoError(t, err)
	var kinds []schema.GroupVersionKind
	require.NoError(t, json.Unmarshal(data, &kinds))
	var out []string
	for _, kind := range kinds {
		out = append(out, kind.String())
	}
	return out
}

func definitionNames() []string {
	var names []string
	for name := range builtingroups.Definitions(func(path string) spec.Ref { return spec.Ref{} }) {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

func inEveryGroup(kind string) []string {
	var kinds []string
	for _, group := range native() {
		kinds = append(kinds, group.As.WithKind(kind).String())
	}
	slices.Sort(kinds)
	return kinds
}

func TestDefinitionNamer(t *testing.T) {
	t.Parallel()
	config, upstream := newConfig(t, native())
	tests := map[string]struct {
		definition string
		want       []string
	}{
		"a served kind lists only its served version": {
			definition: "io.k8s.api.apps.v1.DaemonSet", want: []string{"apps/v1, Kind=DaemonSet"},
		},
		"a list kind": {
			definition: "io.k8s.api.apps.v1.DaemonSetList", want: []string{"apps/v1, Kind=DaemonSetList"},
		},
		"a kind with versions that are only decoded": {
			definition: "io.k8s.api.certificates.v1.CertificateSigningRequest", want: []string{"certificates.k8s.io/v1, Kind=CertificateSigningRequest"},
		},
		"a kind of the core group": {
			definition: "io.k8s.api.core.v1.Namespace", want: []string{"/v1, Kind=Namespace"},
		},
		"a kind that all groups share keeps all of them": {
			definition: "io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions",
			want:       inEveryGroup("DeleteOptions"),
		},
		"a meta kind": {
			definition: "io.k8s.apimachinery.pkg.apis.meta.v1.APIResourceList", want: []string{"/v1, Kind=APIResourceList"},
		},
		"a nested type has no kind": {definition: "io.k8s.api.apps.v1.DaemonSetSpec"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			definition, extensions := config.OpenAPIV3Config.GetDefinitionName(test.definition)
			if definition != test.definition {
				t.Errorf("name is %s, want %s", definition, test.definition)
			}
			got := kindsOf(t, extensions)
			slices.Sort(got)
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("kinds (-want +got):\n%s", diff)
			}
			// Every returned kind must also be known to the upstream namer.
			_, all := upstream.GetDefinitionName(test.definition)
			for _, kind := range got {
				if !slices.Contains(kindsOf(t, all), kind) {
					t.Errorf("%s is unknown to the upstream namer", kind)
				}
			}
		})
	}
}

func TestDefinitionNamerOfARenamedGroup(t *testing.T) {
	t.Parallel()
	served := native()
	for i := range served {
		if served[i].As.Group == "apps" {
			served[i].As.Group = "apps.pinnace.dev"
		}
	}
	config, _ := newConfig(t, served)
	_, extensions := config.OpenAPIV3Config.GetDefinitionName("io.k8s.api.apps.v1.DaemonSet")
	if diff := cmp.Diff([]string{"apps.pinnace.dev/v1, Kind=DaemonSet"}, kindsOf(t, extensions)); diff != "" {
		t.Errorf("kinds (-want +got):\n%s", diff)
	}
}

func TestIsServed(t *testing.T) {
	t.Parallel()
	n := definitionNamer{served: map[string][]string{"apps": {"v1"}}}
	for name, test := range map[string]struct {
		kind any
		want bool
	}{
		"no object":                         {kind: "apps/v1", want: true},
		"a group that is not served":        {kind: map[string]any{"group": "meta.k8s.io", "version": "v1beta1", "kind": "Table"}, want: true},
		"the internal version of any":       {kind: map[string]any{"group": "meta.k8s.io", "version": "__internal", "kind": "Table"}},
		"the served version":                {kind: map[string]any{"group": "apps", "version": "v1", "kind": "DaemonSet"}, want: true},
		"another version of a served group": {kind: map[string]any{"group": "apps", "version": "v1beta2", "kind": "DaemonSet"}},
	} {
		if got := n.isServed(test.kind); got != test.want {
			t.Errorf("%s: isServed = %t, want %t", name, got, test.want)
		}
	}
}

func TestNoDefinitionNamesAnInternalVersion(t *testing.T) {
	t.Parallel()
	config, _ := newConfig(t, native())
	hidden := regexp.MustCompile(`__internal|v\d+(alpha|beta)\d+`)
	named := 0
	for _, goName := range definitionNames() {
		name, extensions := config.OpenAPIV3Config.GetDefinitionName(goName)
		for _, kind := range kindsOf(t, extensions) {
			named++
			if hidden.MatchString(strings.TrimPrefix(kind, "pki.pinnace.dev/v1alpha1")) {
				t.Errorf("definition %s unexpectedly lists the kind %s", name, kind)
			}
		}
	}
	if named == 0 {
		t.Error("no definition names a kind")
	}
}

// The definitions are exactly those reachable from the served kinds.
func TestDefinitionsAreComplete(t *testing.T) {
	t.Parallel()
	config, _ := newConfig(t, native())
	s, err := scheme.New(native(), scheme.Options{})
	require.NoError(t, err)
	var names, kinds []string
	add := func(kind schema.GroupVersionKind) {
		object, err := s.New(kind) // the Go type of the served version, which may differ from the conversion hub type
		require.NoError(t, err)
		names, kinds = append(names, openapiutil.GetCanonicalTypeName(object)), append(kinds, kind.String())
	}
	for _, group := range native() {
		for _, r := range group.Resources {
			add(group.As.WithKind(r.Kind))
			if r.Stored() {
				add(group.As.WithKind(r.Kind + "List"))
			}
		}
	}
	definitions, err := openapibuilder3.BuildOpenAPIDefinitionsForResources(config.OpenAPIV3Config, names...)
	require.NoError(t, err)
	described := map[string]string{}
	reference := regexp.MustCompile(`"\$ref":"#/components/schemas/([^"]+)"`)
	reached := map[string]bool{}
	for name, definition := range definitions {
		for _, kind := range kindsOf(t, definition.Extensions) {
			described[kind] = name
		}
		data, err := json.Marshal(definition)
		require.NoError(t, err)
		for _, match := range reference.FindAllStringSubmatch(string(data), -1) {
			reached[match[1]] = true
			if _, ok := definitions[match[1]]; !ok {
				t.Errorf("%s refers to %s, which is not defined", name, match[1])
			}
		}
	}
	for _, kind := range kinds {
		if described[kind] == "" {
			t.Errorf("%s has no OpenAPI definition", kind)
		}
	}
	for name := range definitions {
		if !reached[name] && !slices.ContainsFunc(kinds, func(kind string) bool { return described[kind] == name }) {
			t.Errorf("%s has an OpenAPI definition, but nothing refers to it", name)
		}
	}
}

func TestOpenAPIInfo(t *testing.T) {
	t.Parallel()
	config, _ := newConfig(t, native())
	if config.OpenAPIConfig.Info.Title != "Pinnace" || config.OpenAPIV3Config.Info.Title != "Pinnace" {
		t.Errorf("titles are %q and %q, want Pinnace", config.OpenAPIConfig.Info.Title, config.OpenAPIV3Config.Info.Title)
	}
	for _, names := range []func(string) (string, spec.Extensions){config.OpenAPIConfig.GetDefinitionName, config.OpenAPIV3Config.GetDefinitionName} {
		_, extensions := names("io.k8s.api.apps.v1.DaemonSet")
		if got := strings.Join(kindsOf(t, extensions), " "); got != "apps/v1, Kind=DaemonSet" {
			t.Errorf("the DaemonSet definition lists the kinds %s, want only the served apps/v1 kind", got)
		}
	}
}

func native() []scheme.Served {
	var groups []resource.Group
	for _, group := range builtingroups.Standalone() {
		groups = append(groups, group.Group)
	}
	return scheme.Native(groups)
}
