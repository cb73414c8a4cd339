// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd_test

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/crd"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func manifest(group, schema string) string {
	return `---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, spec: {group: ` + group + `, scope: Cluster,
  names: {kind: Robot, plural: robots}, versions: [{name: v1, served: true, schema: {openAPIV3Schema: ` + schema + `}}]}}
`
}

func TestFind(t *testing.T) {
	text := "kind: Namespace\n" + manifest("a.example", "{type: object}") + manifest("b.example", "{type: object, maximun: 1}") + manifest("c.example", "{}")
	found, ignored, err := crd.Find([]byte(text), "b.example", "Robot")
	require.NoError(t, err)
	if found.Spec.Group != "b.example" || found.Spec.Names.ListKind != "RobotList" || len(ignored) != 1 || !strings.Contains(ignored[0].Error(), "maximun") {
		t.Errorf("found %v, and ignored %v", found, ignored)
	}
	for text, want := range map[string]string{
		"":      "no CustomResourceDefinition of the kind Robot",
		"a: [b": "yaml",
		strings.Replace(manifest("a.example", "{}"), "k8s.io/v1", "k8s.io/v1beta1", 1): "expected apiextensions.k8s.io/v1",
	} {
		if _, _, err := crd.Find([]byte(text), "a.example", "Robot"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestValidate(t *testing.T) {
	for schema, valid := range map[string]bool{
		"{type: object}": true,
		"{type: object, properties: {a: {type: integer, default: x}}}": false,
		"{type: object, x-kubernetes-validations: [{rule: self.a}]}":   false,
	} {
		// kube-apiserver would also require an approval for this group.
		d, _, err := crd.Find([]byte(manifest("toys.k8s.io", schema)), "", "Robot")
		require.NoError(t, err)
		if errs := crd.Validate(t.Context(), d, d.Spec.Versions[0]); (len(errs) == 0) != valid {
			t.Errorf("%s: got %v", schema, errs)
		}
	}
}

func TestCompleteEmbeddedMetadata(t *testing.T) {
	const embedded = "{type: object, properties: {annotations: {}, finalizers: {}, labels: {}, name: {}, namespace: {}}}"
	found, _, err := crd.Find([]byte(manifest("a.example", "{properties: {templates: {items: "+embedded+"}, owner: {properties: {name: {}}}}}")), "a.example", "Robot")
	require.NoError(t, err)
	crd.CompleteEmbeddedMetadata(found)

	var want []string
	for field := range reflect.TypeFor[metav1.ObjectMeta]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		want = append(want, name)
	}
	slices.Sort(want)
	properties := found.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties
	if diff := cmp.Diff(want, slices.Sorted(maps.Keys(properties["templates"].Items.Schema.Properties))); diff != "" {
		t.Errorf("embedded metadata (-want +got):\n%s", diff)
	}
	if owner := properties["owner"].Properties; len(owner) != 1 {
		t.Errorf("another object has the properties %v, want only its name", owner)
	}
}
