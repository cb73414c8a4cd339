// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scheme_test

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	appsv1beta2 "k8s.io/api/apps/v1beta2"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/pkg/apis/apps"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// versioned returns the apps group with extra versions: v2 contains only DaemonSets, and v3 has no conversion functions.
func versioned(storage string, versions ...resource.Version) scheme.Served {
	group := apps.Group()
	group.Versions, group.StorageVersion = versions, storage
	group.Install = func(s *runtime.Scheme, gv schema.GroupVersion) error {
		s.AddKnownTypes(schema.GroupVersion{Group: gv.Group, Version: "v2"}, &appsv1.DaemonSet{}, &appsv1.DaemonSetList{})
		s.AddKnownTypeWithName(schema.GroupVersionKind{Group: gv.Group, Version: "v3", Kind: "DaemonSet"}, &appsv1beta2.ReplicaSet{})
		return apps.Install(s, gv)
	}
	return renameGroup(group, "example.com")
}

func TestInvalidVersions(t *testing.T) {
	t.Parallel()
	hub := resource.Version{Name: "v1"}
	for want, group := range map[string]scheme.Served{
		"version v1 is listed twice":            versioned("", hub, hub),
		"hub version v1 is not in Versions":     versioned("", resource.Version{Name: "v2"}),
		"storage version v2 is not in Versions": versioned("v2"),
		"no version is served":                  versioned("", resource.Version{Name: "v1", Unserved: true}),
		"version v3: converting an empty":       versioned("", hub, resource.Version{Name: "v3"}),
		"version v4: no kinds are registered":   versioned("", hub, resource.Version{Name: "v4"}),
		"requires Deprecated":                   versioned("", resource.Version{Name: "v1", DeprecationWarning: "old"}),
		"invalid deprecation warning":           versioned("", resource.Version{Name: "v1", Deprecated: true, DeprecationWarning: "a\nb"}),
	} {
		if _, err := scheme.New([]scheme.Served{group}, scheme.Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got error %v, want %q", err, want)
		}
	}
}

func TestStorageKindFallsBackToHub(t *testing.T) {
	t.Parallel()
	group := versioned("v2", resource.Version{Name: "v1"}, resource.Version{Name: "v2"})
	s := newScheme(t, []scheme.Served{group}, scheme.Options{})
	want := map[string]string{"DaemonSet": "v2", "ControllerRevision": "v1"}
	for _, r := range group.Resources {
		if got := s.StorageKind(group, r).Version; got != want[r.Kind] {
			t.Errorf("%s is stored as %s, want %s", r.Kind, got, want[r.Kind])
		}
	}
}

func TestStoredInRemovedVersion(t *testing.T) {
	t.Parallel()
	s := newScheme(t, []scheme.Served{versioned("")}, scheme.Options{})
	decoder := s.Storage.DecoderToVersion(s.Storage.UniversalDeserializer(), runtime.InternalGroupVersioner)
	err := runtime.DecodeInto(decoder, []byte(`{"apiVersion":"example.com/v0","kind":"DaemonSet"}`), &appsv1.DaemonSet{})
	if want := `stored as "example.com/v0"`; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want %q", err, want)
	}
}
