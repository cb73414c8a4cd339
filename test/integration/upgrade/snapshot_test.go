// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"encoding/json"
	"maps"
	"path"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// snapshot selects the objects that must be the same after an upgrade.
type snapshot struct {
	resources []string
	// ignoredFields are paths such as "spec.expirationTime".
	ignoredFields []string
}

// take returns the objects by resource, namespace and name.
func (s snapshot) take(t *testing.T, config *rest.Config) map[string]*unstructured.Unstructured {
	t.Helper()
	all := listAll(t, config)
	objects := map[string]*unstructured.Unstructured{}
	for _, resource := range s.resources {
		if len(all[resource]) == 0 {
			t.Fatalf("the server has no %s", resource)
		}
		for _, object := range all[resource] {
			for _, field := range s.ignoredFields {
				unstructured.RemoveNestedField(object.Object, strings.Split(field, ".")...)
			}
			objects[path.Join(resource, object.GetNamespace(), object.GetName())] = &object
		}
	}
	return objects
}

// check compares the server's objects with the recorded result of take. It ignores objects that were added since.
func (s snapshot) check(t *testing.T, config *rest.Config, recorded []byte) {
	t.Helper()
	var want map[string]*unstructured.Unstructured
	require.NoError(t, json.Unmarshal(recorded, &want))
	if len(want) == 0 {
		t.Fatal("the fixture lists no objects")
	}
	got := s.take(t, config)
	maps.DeleteFunc(got, func(key string, _ *unstructured.Unstructured) bool { return want[key] == nil })
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("objects (-released +got):\n%s", diff)
	}
}
