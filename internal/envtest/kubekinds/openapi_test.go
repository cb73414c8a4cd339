// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"testing"

	"k8s.io/kube-openapi/pkg/builder3"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/kube-openapi/pkg/schemaconv"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"sigs.k8s.io/structured-merge-diff/v6/schema"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// The type converter gets the same types and kinds as from package builder3, which kube-apiserver uses.
func TestModelsEqualUpstream(t *testing.T) {
	t.Parallel()
	models, source := newModels(), newOpenAPI()
	config := &common.OpenAPIV3Config{GetDefinitionName: source.Name, GetDefinitions: source.Definitions}
	upstream, err := builder3.BuildOpenAPIDefinitionsForResources(config, slices.Collect(maps.Keys(models))...)
	require.NoError(t, err)
	if len(models) == 0 || len(models) != len(upstream) {
		t.Fatalf("got %d models, want %d", len(models), len(upstream))
	}
	for name, model := range models {
		got, err := schemaconv.ToSchemaFromOpenAPI(map[string]*spec.Schema{name: model}, false)
		require.NoError(t, err)
		want, err := schemaconv.ToSchemaFromOpenAPI(map[string]*spec.Schema{name: upstream[name]}, false)
		require.NoError(t, err)
		const kinds = "x-kubernetes-group-version-kind"
		if got, want := model.Extensions[kinds], upstream[name].Extensions[kinds]; !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got kinds %v, want %v", name, got, want)
		}
		gotType, _ := got.FindNamedType(name)
		wantType, _ := want.FindNamedType(name)
		if gotType.Map != nil && wantType.Map != nil { // the order of the fields is random
			for _, fields := range [][]schema.StructField{gotType.Map.Fields, wantType.Map.Fields} {
				slices.SortFunc(fields, func(a, b schema.StructField) int { return cmp.Compare(a.Name, b.Name) })
			}
		}
		if !reflect.DeepEqual(gotType, wantType) {
			t.Errorf("%s differs", name)
		}
	}
}
