// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standalone_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage/storagebackend"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/standalone"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// recorder lists the resources whose storage is opened.
type recorder struct{ opened []string }

func (r *recorder) GetRESTOptions(resource schema.GroupResource, _ runtime.Object) (generic.RESTOptions, error) {
	r.opened = append(r.opened, resource.Resource)
	return generic.RESTOptions{
		StorageConfig: &storagebackend.ConfigForResource{}, ResourcePrefix: resource.Resource, Decorator: storageargs.Fixed(nil),
	}, nil
}

func TestWithoutServiceAccounts(t *testing.T) {
	t.Parallel()
	groups := standalone.WithoutServiceAccounts(standalone.Groups())
	core := groups[slices.IndexFunc(groups, func(group registry.Group) bool { return group.Name == "" })]
	if !standalone.Provides(core) {
		t.Error("the core group is not recognized as built in, so it would get no list cache")
	}
	scheme, storage := runtime.NewScheme(), &recorder{}
	require.NoError(t, core.Install(scheme, core.GroupVersion()))
	endpoints, err := core.Storage(registry.Deps{Scheme: scheme, GroupVersion: core.GroupVersion(), RESTOptions: storage})
	require.NoError(t, err)

	var declared []string
	for _, r := range core.Resources {
		declared = append(declared, r.Plural)
	}
	if diff := cmp.Diff(declared, storage.opened); diff != "" {
		t.Errorf("resources (-declared +opened):\n%s", diff)
	}
	if slices.Contains(declared, "serviceaccounts") || endpoints["serviceaccounts"] != nil {
		t.Errorf("got resources %v and endpoints %v, want no serviceaccounts", declared, slices.Sorted(maps.Keys(endpoints)))
	}
}
