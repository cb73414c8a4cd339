// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/apps"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

func TestVersionsWithDifferentKinds(t *testing.T) {
	t.Parallel()
	group := apps.Group()
	group.Versions = []resource.Version{
		{Name: "v4", Unserved: true}, {Name: "v3", Deprecated: true, DeprecationWarning: "custom"}, {Name: "v2alpha1"}, {Name: "v2"}, {Name: "v1", Deprecated: true},
	}
	group.Install = func(s *runtime.Scheme, gv schema.GroupVersion) error {
		for _, version := range group.Versions {
			s.AddKnownTypes(schema.GroupVersion{Group: gv.Group, Version: version.Name}, &appsv1.DaemonSet{}, &appsv1.DaemonSetList{})
		}
		return apps.Install(s, gv)
	}
	served := scheme.Native([]resource.Group{group})
	s, err := scheme.New(served, scheme.Options{})
	require.NoError(t, err)
	api := API{Served: served[0], Storage: map[string]rest.Storage{
		"daemonsets": nil, "daemonsets/status": nil, "controllerrevisions": nil, "controllerrevisions/status": nil,
	}}

	paths := slices.Sorted(maps.Keys(installer{scheme: s}.storageFor(api, api.WithVersion("v2"))))
	if diff := cmp.Diff([]string{"daemonsets", "daemonsets/status"}, paths); diff != "" {
		t.Errorf("endpoints of v2 (-want +got):\n%s", diff)
	}
	want := deprecations{
		api.WithVersion("v3").WithResource("daemonsets"): "custom",
		api.As.WithResource("daemonsets"):                "apps/v1 DaemonSet is deprecated; use apps/v2 DaemonSet",
		api.As.WithResource("controllerrevisions"):       "apps/v1 ControllerRevision is deprecated",
	}
	if diff := cmp.Diff(want, newDeprecations(s, []API{api})); diff != "" {
		t.Errorf("warnings (-want +got):\n%s", diff)
	}
}
