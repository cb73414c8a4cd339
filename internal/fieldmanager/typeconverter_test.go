// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package fieldmanager

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/pinnace-io/pinnace/internal/endpoints/openapi"
	"github.com/pinnace-io/pinnace/internal/gen"
	"github.com/pinnace-io/pinnace/internal/parity/fuzz"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	generatedopenapi "github.com/pinnace-io/pinnace/pkg/generated/openapi"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server/patchcost"
)

// converters are the server's own type converter, and the library's that is inside.
func converters(t testing.TB) (s *scheme.Scheme, ours, library managedfields.TypeConverter) {
	t.Helper()
	s, err := scheme.New(native(), scheme.Options{})
	if err != nil {
		t.Fatal(err)
	}
	config := genericapiserver.NewConfig(s.Codecs)
	openapi.Apply(config, s, native(), generatedopenapi.GetOpenAPIDefinitions)
	converter, err := NewTypeConverter(config.OpenAPIV3Config, s, native(), patchcost.NewEstimator(nil))
	if err != nil {
		t.Fatal(err)
	}
	ours = converter
	return s, ours, converter.(briefly).TypeConverter.(*trusting).TypeConverter
}

// randomObject returns an object of one of the kinds, valid or not.
func randomObject(t testing.TB, random *rand.Rand, kind schema.GroupVersionKind) runtime.Object {
	t.Helper()
	switch kind.Kind {
	case "DaemonSet":
		text, err := json.Marshal(fuzz.Generate(random.Uint64(), random.Uint64()))
		if err != nil {
			t.Fatal(err)
		}
		ds := &appsv1.DaemonSet{}
		if err := json.Unmarshal(text, ds); err != nil {
			return &appsv1.DaemonSet{} // such a mistake never gets so far
		}
		return ds
	case "CertificateSigningRequest":
		return gen.RandomCSR(random)
	}
	return gen.RandomRBAC(random, kind.Kind)
}

// Whatever is written, managedFields are those that the library's converter makes, byte for byte: when an object is created, replaced,
// replaced by itself, written with other managedFields, and applied.
func TestTrustingConverterMakesTheSameManagedFields(t *testing.T) {
	t.Parallel()
	s, ours, library := converters(t)
	kinds := []schema.GroupVersionKind{appsv1.SchemeGroupVersion.WithKind("DaemonSet"), certificatesv1.SchemeGroupVersion.WithKind("CertificateSigningRequest")}
	for _, kind := range gen.RBACKinds() {
		kinds = append(kinds, rbacv1.SchemeGroupVersion.WithKind(kind))
	}
	for _, kind := range kinds {
		t.Run(kind.Kind, func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(7, 7)) // a fixed seed: every run sees the same objects
			managers := [2]*managedfields.FieldManager{fieldManager(t, s, ours, kind), fieldManager(t, s, library, kind)}
			written := 0
			for i := range 400 {
				empty, err := s.New(kind)
				if err != nil {
					t.Fatal(err)
				}
				lives := [2]runtime.Object{empty, empty}
				for step := range 4 {
					next, sort := randomObject(t, random, kind), random.IntN(4)
					var results [2]string
					for which, manager := range managers {
						lives[which], results[which] = write(manager, kind, writing{live: lives[which], next: next, sort: sort, manager: fmt.Sprint("m", step%3)})
					}
					if diff := cmp.Diff(results[1], results[0]); diff != "" {
						t.Fatalf("object %d, write %d of sort %d (-library +ours):\n%s", i, step, sort, diff)
					}
					if len(results[0]) > len("null") {
						written++
					}
				}
			}
			if written < 400 {
				t.Errorf("only %d writes left managedFields: the comparison says little", written)
			}
		})
	}
}

func fieldManager(t testing.TB, s *scheme.Scheme, converter managedfields.TypeConverter, kind schema.GroupVersionKind) *managedfields.FieldManager {
	t.Helper()
	hub := schema.GroupVersion{Group: kind.Group, Version: runtime.APIVersionInternal}
	manager, err := managedfields.NewDefaultFieldManager(converter, s.UnsafeConvertor, s, s, kind, hub, "", nil)
	if err != nil {
		t.Fatal(err)
	}
	return manager
}

// writing is a write to an object.
type writing struct {
	live, next runtime.Object
	// sort is 0 for a replacement, 1 for one by the same, 2 for one that takes managedFields along, 3 for an application.
	sort    int
	manager string
}

// write returns the object afterwards, and what there is to compare: its managedFields without times, or the error.
func write(manager *managedfields.FieldManager, kind schema.GroupVersionKind, w writing) (runtime.Object, string) {
	next := w.next.DeepCopyObject()
	live, _ := meta.Accessor(w.live)
	var result runtime.Object
	var err error
	switch w.sort {
	case 3:
		content, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(next)
		applied := &unstructured.Unstructured{Object: content}
		applied.SetGroupVersionKind(kind)
		applied.SetManagedFields(nil)
		result, err = manager.Apply(w.live.DeepCopyObject(), applied, w.manager, true)
	case 1:
		next = w.live.DeepCopyObject()
		result, err = manager.Update(w.live.DeepCopyObject(), next, w.manager)
	case 2:
		accessor, _ := meta.Accessor(next)
		accessor.SetManagedFields(live.GetManagedFields())
		fallthrough
	default:
		result, err = manager.Update(w.live.DeepCopyObject(), next, w.manager)
	}
	if err != nil {
		lines := strings.Split(err.Error(), "\n") // in an order that is chance
		slices.Sort(lines)
		return w.live, strings.Join(lines, "\n")
	}
	if result == nil {
		return w.live, "nothing has changed"
	}
	accessor, _ := meta.Accessor(result)
	entries := accessor.GetManagedFields()
	for i := range entries {
		entries[i].Time = nil
	}
	text, _ := json.Marshal(entries)
	return result, string(text)
}

// kubectl that applies on the server takes over from kubectl that applied before, unless the library can't tell what that was: a list that has an item twice
// keeps it from that.
func TestConflictOfAnObjectWithAnItemTwice(t *testing.T) {
	t.Parallel()
	s, ours, library := converters(t)
	kind := appsv1.SchemeGroupVersion.WithKind("DaemonSet")
	object := func(image, env string) string {
		return `{"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": {"name": "x"}, "spec": {"selector": {}, "template": {"metadata": {}, "spec": {"containers": [
			{"name": "c", "image": "` + image + `", "env": [` + env + `]}]}}}}`
	}
	for name, test := range map[string]struct {
		env      string
		conflict bool
	}{
		"each item once": {`{"name": "A"}`, false},
		"an item twice":  {`{"name": "A"}, {"name": "A"}`, true},
	} {
		for whose, converter := range map[string]managedfields.TypeConverter{"ours": ours, "the library's": library} {
			t.Run(name+", "+whose, func(t *testing.T) {
				t.Parallel()
				manager := fieldManager(t, s, converter, kind)
				created := &appsv1.DaemonSet{}
				if err := json.Unmarshal([]byte(object("one", test.env)), created); err != nil {
					t.Fatal(err)
				}
				created.Annotations = map[string]string{corev1.LastAppliedConfigAnnotation: object("one", "")}
				live, err := manager.Update(&appsv1.DaemonSet{}, created, "kubectl-client-side-apply")
				if err != nil {
					t.Fatal(err)
				}
				applied := &unstructured.Unstructured{}
				if err := json.Unmarshal([]byte(object("two", "")), &applied.Object); err != nil {
					t.Fatal(err)
				}
				if _, err := manager.Apply(live, applied, "kubectl", false); apierrors.IsConflict(err) != test.conflict {
					t.Errorf("got error %v, want a conflict: %t", err, test.conflict)
				}
			})
		}
	}
}

// Kinds of which a list may have items without keys are left to the library, which finds such items. None of those that are served has one.
func TestMayLackKeys(t *testing.T) {
	t.Parallel()
	type written struct {
		Key   string `json:"key"`
		Other string `json:"other,omitempty"`
	}
	type omitted struct {
		Key   string `json:"key,omitempty"`
		Other string `json:"other"`
	}
	type inside struct {
		Items []omitted `json:"items"`
	}
	for name, test := range map[string]struct {
		object       any
		keys, preset string
		want         bool
	}{
		"a key that is always written":       {object: struct{ Items []written }{}, keys: "key"},
		"a key that may be left out":         {object: struct{ Items []omitted }{}, keys: "key", want: true},
		"one that has a default":             {object: struct{ Items []omitted }{}, keys: "key", preset: "default: x"},
		"one beside another that is written": {object: struct{ Items []omitted }{}, keys: "key, other"},
		"items that may be null":             {object: struct{ Items []*written }{}, keys: "key", want: true},
		"a list in a pointer":                {object: struct{ In *inside }{}, keys: "key", want: true},
		"a list in a map":                    {object: struct{ By map[string]inside }{}, keys: "key", want: true},
		"a list in an atomic list":           {object: struct{ All []inside }{}, keys: "key", want: true},
		"a set":                              {object: struct{ Set []string }{}, keys: "key"},
		"a set whose items may be null":      {object: struct{ Set []*string }{}, keys: "key", want: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			parser, err := typed.NewParser(typed.YAMLObject(fmt.Sprintf(`types:
- name: object
  map:
    fields:
    - {name: Items, type: {namedType: items}}
    - {name: In, type: {namedType: inside}}
    - {name: By, type: {map: {elementType: {namedType: inside}}}}
    - {name: Set, type: {list: {elementType: {scalar: string}, elementRelationship: associative}}}
    - {name: All, type: {list: {elementType: {namedType: inside}, elementRelationship: atomic}}}
- name: inside
  map: {fields: [{name: items, type: {namedType: items}}]}
- name: items
  list: {elementType: {namedType: item}, elementRelationship: associative, keys: [%s]}
- name: item
  map:
    fields:
    - {name: key, type: {scalar: string}, %s}
    - {name: other, type: {scalar: string}}
`, test.keys, test.preset)))
			if err != nil {
				t.Fatal(err)
			}
			object := parser.Type("object")
			if got := mayLackKeys(reflect.TypeOf(test.object), object.Schema, object.TypeRef, map[reflect.Type]bool{}); got != test.want {
				t.Errorf("got %t, want %t", got, test.want)
			}
		})
	}
	_, ours, _ := converters(t)
	trusted := ours.(briefly).TypeConverter.(*trusting).types
	for _, group := range native() {
		for _, resource := range group.Resources {
			if _, ok := trusted[group.As.WithKind(resource.Kind)]; !ok {
				t.Errorf("%s in %s is left to the library", resource.Kind, group.As)
			}
		}
	}
}

func BenchmarkManagedFields(b *testing.B) {
	s, ours, library := converters(b)
	kind := appsv1.SchemeGroupVersion.WithKind("DaemonSet")
	ds := &appsv1.DaemonSet{}
	if err := json.Unmarshal([]byte(`{"metadata": {"name": "x", "labels": {"a": "b"}}, "spec": {"selector": {"matchLabels": {"a": "b"}}, "template": {
		"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [
			{"name": "a", "image": "i", "env": [{"name": "A", "value": "1"}], "ports": [{"containerPort": 80, "protocol": "TCP"}]}, {"name": "b", "image": "i"}]}}}}`), ds); err != nil {
		b.Fatal(err)
	}
	for name, converter := range map[string]managedfields.TypeConverter{"library": library, "ours": ours} {
		manager := fieldManager(b, s, converter, kind)
		created, err := manager.Update(&appsv1.DaemonSet{}, ds.DeepCopy(), "m")
		if err != nil {
			b.Fatal(err)
		}
		changed := created.DeepCopyObject().(*appsv1.DaemonSet)
		changed.Spec.MinReadySeconds = 7
		for what, w := range map[string][2]runtime.Object{"create": {&appsv1.DaemonSet{}, ds}, "update": {created, changed}, "no change": {created, created}} {
			b.Run(what+"/"+name, func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					if _, err := manager.Update(w[0], w[1].DeepCopyObject(), "m"); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}

// native returns all built-in groups under their native names.
func native() []scheme.Served {
	var groups []resource.Group
	for _, group := range registry.Groups() {
		groups = append(groups, group.Group)
	}
	return scheme.Native(groups)
}
