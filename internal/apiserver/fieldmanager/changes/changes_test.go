// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package changes

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/structured-merge-diff/v6/value"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// leaves returns the paths of the scalars that zipping two values of the same shape reaches.
func leaves(path string, left, right value.Value) (paths []string) {
	a := value.HeapAllocator
	switch {
	case left.IsMap():
		value.MapZipUsing(a, left.AsMapUsing(a), right.AsMapUsing(a), value.LexicalKeyOrder, func(name string, left, right value.Value) bool {
			paths = append(paths, leaves(path+"."+name, left, right)...)
			return true
		})
	case left.IsList():
		for i := range left.AsList().Length() {
			paths = append(paths, leaves(path+"[]", left.AsListUsing(a).At(i), right.AsListUsing(a).At(i))...)
		}
	default:
		paths = []string{path}
	}
	return paths
}

func TestZipOmitsIdenticalFields(t *testing.T) {
	t.Parallel()
	values := func(image string) (plain, wrapped value.Value) {
		pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "a", Image: image}}, NodeName: "n"}}
		plain, err := value.NewValueReflect(pod)
		require.NoError(t, err)
		return plain, Only(plain, pod)
	}
	_, before := values("one")
	plain, after := values("two")
	if diff := cmp.Diff([]string{".spec.containers[].image"}, leaves("", before, after)); diff != "" {
		t.Errorf("with a wrapped value (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{".spec.containers[].image", ".spec.containers[].name", ".spec.nodeName"}, leaves("", before, plain)); diff != "" {
		t.Errorf("with a plain value (-want +got):\n%s", diff)
	}
}
