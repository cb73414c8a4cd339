// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package fieldmanager

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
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

	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints/openapi"
	"github.com/pinnace-io/pinnace/internal/apiserver/fieldmanager/unvalidated"
	"github.com/pinnace-io/pinnace/internal/apiserver/patch"
	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/parity/fuzz"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

func converters(t testing.TB) (s *scheme.Scheme, ours, upstream managedfields.TypeConverter) {
	t.Helper()
	s, err := scheme.New(native(), scheme.Options{})
	require.NoError(t, err)
	config := genericapiserver.NewConfig(s.Codecs)
	openapi.Apply(config, s, native(), builtingroups.Definitions)
	converter, err := NewTypeConverter(config.OpenAPIV3Config, s, native(), patch.NewCostEstimator(nil))
	require.NoError(t, err)
	ours = converter
	return s, ours, converter.(sizeLimitedConverter).TypeConverter.(*unvalidated.Converter).TypeConverter
}

func randomObject(t testing.TB, random *rand.Rand, kind schema.GroupVersionKind) runtime.Object {
	t.Helper()
	switch kind.Kind {
	case "DaemonSet":
		text, err := json.Marshal(fuzz.Generate(random.Uint64(), random.Uint64()))
		require.NoError(t, err)
		ds := &appsv1.DaemonSet{}
		if err := json.Unmarshal(text, ds); err != nil {
			return &appsv1.DaemonSet{} // skip this input: the server would reject it before tracking fields
		}
		return ds
	case "CertificateSigningRequest":
		return gen.RandomCSR(random)
	}
	return gen.RandomRBAC(random, kind.Kind)
}

// For every kind of write, the converter must produce exactly the same managedFields and errors as the upstream converter.
func TestManagedFieldsMatchUpstream(t *testing.T) {
	t.Parallel()
	require.Long(t)
	s, ours, upstream := converters(t)
	kinds := []schema.GroupVersionKind{appsv1.SchemeGroupVersion.WithKind("DaemonSet"), certificatesv1.SchemeGroupVersion.WithKind("CertificateSigningRequest")}
	for _, kind := range gen.RBACKinds() {
		kinds = append(kinds, rbacv1.SchemeGroupVersion.WithKind(kind))
	}
	for _, kind := range kinds {
		t.Run(kind.Kind, func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(7, 7)) // a fixed seed: every run sees the same objects
			managers := [2]*managedfields.FieldManager{fieldManager(t, s, ours, kind), fieldManager(t, s, upstream, kind)}
			written := 0
			for i := range 400 {
				empty, err := s.New(kind)
				require.NoError(t, err)
				lives := [2]runtime.Object{empty, empty}
				for step := range 4 {
					next, operation := randomObject(t, random, kind), random.IntN(4)
					var results [2]string
					for which, manager := range managers {
						lives[which], results[which] = write(manager, kind, writeRequest{live: lives[which], next: next, operation: operation, manager: fmt.Sprint("m", step%3)})
					}
					if diff := cmp.Diff(results[1], results[0]); diff != "" {
						t.Fatalf("object %d, write %d with operation %d (-upstream +ours):\n%s", i, step, operation, diff)
					}
					if len(results[0]) > len("null") {
						written++
					}
				}
			}
			if written < 400 {
				t.Errorf("only %d writes left managedFields, want at least 400", written)
			}
		})
	}
}

func fieldManager(t testing.TB, s *scheme.Scheme, converter managedfields.TypeConverter, kind schema.GroupVersionKind) *managedfields.FieldManager {
	t.Helper()
	hub := schema.GroupVersion{Group: kind.Group, Version: runtime.APIVersionInternal}
	manager, err := managedfields.NewDefaultFieldManager(converter, s.UnsafeConvertor, s, s, kind, hub, "", nil)
	require.NoError(t, err)
	return manager
}

type writeRequest struct {
	live, next runtime.Object
	// operation is 0 for an update, 1 for a no-op update, 2 for an update with managedFields, and 3 for an apply.
	operation int
	manager   string
}

// write performs a write request. It returns the resulting object and a string for comparison. The string holds either the error,
// or the object's managedFields without timestamps.
func write(manager *managedfields.FieldManager, kind schema.GroupVersionKind, w writeRequest) (runtime.Object, string) {
	next := w.next.DeepCopyObject()
	live, _ := meta.Accessor(w.live)
	var result runtime.Object
	var err error
	switch w.operation {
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
		lines := strings.Split(err.Error(), "\n") // sort the error lines, because their order is not deterministic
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

// Migrating from client-side to server-side apply does not conflict, unless the object has duplicate list keys.
func TestConflictWithDuplicateKeys(t *testing.T) {
	t.Parallel()
	s, ours, upstream := converters(t)
	kind := appsv1.SchemeGroupVersion.WithKind("DaemonSet")
	object := func(image, env string) string {
		return `{"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": {"name": "x"}, "spec": {"selector": {}, "template": {"metadata": {}, "spec": {"containers": [
			{"name": "c", "image": "` + image + `", "env": [` + env + `]}]}}}}`
	}
	for name, test := range map[string]struct {
		env      string
		conflict bool
	}{
		"unique keys":    {`{"name": "A"}`, false},
		"duplicate keys": {`{"name": "A"}, {"name": "A"}`, true},
	} {
		for variant, converter := range map[string]managedfields.TypeConverter{"ours": ours, "upstream": upstream} {
			t.Run(name+", "+variant, func(t *testing.T) {
				t.Parallel()
				manager := fieldManager(t, s, converter, kind)
				created := &appsv1.DaemonSet{}
				require.NoError(t, json.Unmarshal([]byte(object("one", test.env)), created))
				created.Annotations = map[string]string{corev1.LastAppliedConfigAnnotation: object("one", "")}
				live, err := manager.Update(&appsv1.DaemonSet{}, created, "kubectl-client-side-apply")
				require.NoError(t, err)
				applied := &unstructured.Unstructured{}
				require.NoError(t, json.Unmarshal([]byte(object("two", "")), &applied.Object))
				if _, err := manager.Apply(live, applied, "kubectl", false); apierrors.IsConflict(err) != test.conflict {
					t.Errorf("got error %v, want a conflict: %t", err, test.conflict)
				}
			})
		}
	}
}

func TestBuiltInKindsSkipValidation(t *testing.T) {
	t.Parallel()
	s, ours, _ := converters(t)
	// Use a deduced converter as the fallback. Its schema differs from the real one, so the test can tell which converter was
	// used.
	fallback := managedfields.NewDeducedTypeConverter()
	ours.(sizeLimitedConverter).TypeConverter.(*unvalidated.Converter).TypeConverter = fallback
	for _, group := range native() {
		for _, resource := range group.Resources {
			if resource.Kind == "ServiceAccount" {
				continue // an item of its secrets can lack the key, which only validation detects
			}
			kind := group.As.WithKind(resource.Kind)
			object, err := s.New(kind)
			require.NoError(t, err)
			object.GetObjectKind().SetGroupVersionKind(kind)
			if value, err := ours.ObjectToTyped(object, typed.AllowDuplicates); err != nil || value.Schema() == typed.DeducedParseableType.Schema {
				t.Errorf("%s was passed to the wrapped converter; error: %v", kind, err)
			}
		}
	}
}

func BenchmarkManagedFields(b *testing.B) {
	s, ours, upstream := converters(b)
	kind := appsv1.SchemeGroupVersion.WithKind("DaemonSet")
	ds := &appsv1.DaemonSet{}
	if err := json.Unmarshal([]byte(`{"metadata": {"name": "x", "labels": {"a": "b"}}, "spec": {"selector": {"matchLabels": {"a": "b"}}, "template": {
		"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [
			{"name": "a", "image": "i", "env": [{"name": "A", "value": "1"}], "ports": [{"containerPort": 80, "protocol": "TCP"}]}, {"name": "b", "image": "i"}]}}}}`), ds); err != nil {
		b.Fatal(err)
	}
	for name, converter := range map[string]managedfields.TypeConverter{"upstream": upstream, "ours": ours} {
		manager := fieldManager(b, s, converter, kind)
		created, err := manager.Update(&appsv1.DaemonSet{}, ds.DeepCopy(), "m")
		require.NoError(b, err)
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

func native() []scheme.Served {
	var groups []resource.Group
	for _, group := range builtingroups.Standalone() {
		groups = append(groups, group.Group)
	}
	return scheme.Native(groups)
}
