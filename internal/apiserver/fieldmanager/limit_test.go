// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package fieldmanager

import (
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/client-go/applyconfigurations"
	clientscheme "k8s.io/client-go/kubernetes/scheme"

	"github.com/pinnace-io/pinnace/internal/apiserver/patch"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// sizeLimitedConverter relies on how upstream's field manager handles an error of its type converter.
func TestOversizedUpdateKeepsStoredManagedFields(t *testing.T) {
	t.Parallel()
	s := clientscheme.Scheme
	kind := corev1.SchemeGroupVersion.WithKind("ConfigMap")
	empty := &corev1.ConfigMap{}
	empty.SetGroupVersionKind(kind)
	converter := applyconfigurations.NewTypeConverter(s)
	costs := patch.NewCostEstimator(nil)
	require.NoError(t, costs.Register(converter, empty))
	limited := sizeLimitedConverter{converter, costs}
	manager, err := managedfields.NewDefaultFieldManager(limited, s, s, s, kind, kind.GroupVersion(), "", nil)
	require.NoError(t, err)

	small := empty.DeepCopy()
	small.Data = map[string]string{"first": "value"}
	stored := manager.UpdateNoErrors(empty, small, "creator").(*corev1.ConfigMap)
	if len(stored.ManagedFields) != 1 {
		t.Fatalf("managedFields of the small object = %v, want one entry", stored.ManagedFields)
	}

	large := stored.DeepCopy()
	large.ManagedFields = nil
	for i := range patch.MaxKeyed {
		large.Data["key-"+strconv.Itoa(i)] = "value"
	}
	updated := manager.UpdateNoErrors(stored.DeepCopy(), large, "updater").(*corev1.ConfigMap)
	if got, want := len(updated.Data), patch.MaxKeyed+1; got != want {
		t.Errorf("the updated object has %d entries, want %d", got, want)
	}
	if diff := cmp.Diff(stored.ManagedFields, updated.ManagedFields); diff != "" {
		t.Errorf("managedFields (-stored +updated):\n%s", diff)
	}
}
