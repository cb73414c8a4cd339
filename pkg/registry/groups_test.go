// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package registry_test

import (
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// A plural, singular or short name must be unambiguous, unless the resources that share it have the same Go type.
func TestNamesAreUnique(t *testing.T) {
	t.Parallel()
	groups, names := map[string]bool{}, map[string]resource.Resource{}
	for _, group := range builtingroups.Standalone() {
		if groups[group.Name] {
			t.Errorf("group %q is registered twice", group.Name)
		}
		groups[group.Name] = true
		for _, r := range group.Resources {
			for _, name := range append([]string{r.Plural, r.Singular}, r.ShortNames...) {
				if other, taken := names[name]; taken && reflect.TypeOf(other.New()) != reflect.TypeOf(r.New()) {
					t.Errorf("the name %s is used by both %s and %s", name, other.Plural, r.Plural)
				}
				names[name] = r
			}
		}
	}
}

func TestResourcesAreWellFormed(t *testing.T) {
	t.Parallel()
	s := newScheme(t)
	forEachResource(t, func(t *testing.T, r servedResource) {
		if r.Singular != strings.ToLower(r.Kind) || r.Plural != strings.ToLower(r.Plural) {
			t.Errorf("%s has singular %s and plural %s, want the lowercase kind and a lowercase plural", r.Kind, r.Singular, r.Plural)
		}
		if !slices.IsSorted(r.Verbs) || len(r.Verbs) == 0 {
			t.Errorf("verbs = %v, want a non-empty sorted list", r.Verbs)
		}
		for _, sub := range r.Subresources {
			if !slices.IsSorted(sub.Verbs) || len(sub.Verbs) == 0 || sub.Name == "" {
				t.Errorf("verbs of %q = %v, want a non-empty sorted list", sub.Name, sub.Verbs)
			}
		}
		types := map[string]func() runtime.Object{r.Kind: r.New}
		if r.Stored() {
			types[r.Kind+"List"] = r.NewList
		}
		for name, newObject := range types {
			kinds, _, err := s.ObjectKinds(newObject())
			require.NoError(t, err)
			if !slices.Contains(kinds, r.hub.WithKind(name)) {
				t.Errorf("%s is not among the registered kinds %s", r.hub.WithKind(name), kinds)
			}
			if !s.Recognizes(r.gv.WithKind(name)) { // the served type may differ from the hub type
				t.Errorf("%s is not registered", r.gv.WithKind(name))
			}
			if first, second := newObject(), newObject(); first == second {
				t.Errorf("the constructor of %s returned the same object twice", name)
			}
		}
		if r.Stored() {
			items, err := meta.GetItemsPtr(r.NewList())
			require.NoError(t, err)
			if got, want := reflect.TypeOf(items).Elem().Elem(), reflect.TypeOf(r.New()).Elem(); got != want {
				t.Errorf("the list holds %s, want %s", got, want)
			}
		}
		if r.Normalize != nil {
			if err := r.Normalize(r.New()); err != nil {
				t.Errorf("normalizing an empty object: %v", err)
			}
		}
	})
}

// options is a generic.RESTOptionsGetter that returns stub storage and the error in its err field.
type options struct {
	err error
}

func (o options) GetRESTOptions(resource schema.GroupResource, _ runtime.Object) (generic.RESTOptions, error) {
	return generic.RESTOptions{
		ResourcePrefix: resource.Resource,
		StorageConfig:  &storagebackend.ConfigForResource{GroupResource: resource},
		Decorator:      storageargs.Fixed(&stubStorage{}),
	}, o.err
}

type stubStorage struct {
	storage.Interface
}

// deps returns the dependencies of a group's storage. If err is not nil, the RESTOptions getter fails with that error.
func deps(t *testing.T, group registry.Group, err error) registry.Deps {
	t.Helper()
	return registry.Deps{
		Scheme:       newScheme(t).Scheme,
		GroupVersion: group.GroupVersion(),
		Clock:        clock.RealClock{},
		Authorizer:   authorizerfactory.NewAlwaysAllowAuthorizer(),
		RESTOptions:  options{err: err},
	}
}

func TestStorageHasEveryDeclaredEndpoint(t *testing.T) {
	t.Parallel()
	for _, group := range builtingroups.Standalone() {
		t.Run(group.GroupVersion().String(), func(t *testing.T) {
			t.Parallel()
			endpoints, err := group.Storage(deps(t, group, nil))
			require.NoError(t, err)
			want := map[string]string{}
			for _, r := range group.Resources {
				want[r.Plural] = r.Kind
				for _, sub := range r.Subresources {
					want[r.Plural+"/"+sub.Name] = r.Kind
				}
			}
			s := newScheme(t)
			got := map[string]string{}
			for name, endpoint := range endpoints {
				kinds, _, err := s.ObjectKinds(endpoint.New())
				require.NoError(t, err)
				got[name] = kinds[0].Kind
				endpoint.Destroy()
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("endpoints and their kinds (-declared +storage):\n%s", diff)
			}
			for _, r := range group.Resources {
				checkNames(t, endpoints[r.Plural], r.Singular, r.ShortNames, r.Categories, r.Namespaced)
			}
		})
	}
}

func checkNames(t *testing.T, endpoint rest.Storage, singular string, shortNames, categories []string, namespaced bool) {
	t.Helper()
	if got := endpoint.(rest.SingularNameProvider).GetSingularName(); got != singular {
		t.Errorf("singular name is %s, want %s", got, singular)
	}
	if got := endpoint.(rest.Scoper).NamespaceScoped(); got != namespaced {
		t.Errorf("%s: namespaced is %t, want %t", singular, got, namespaced)
	}
	var got []string
	if provider, ok := endpoint.(rest.ShortNamesProvider); ok {
		got = provider.ShortNames()
	}
	if !slices.Equal(got, shortNames) {
		t.Errorf("short names of %s are %v, want %v", singular, got, shortNames)
	}
	got = nil
	if provider, ok := endpoint.(rest.CategoriesProvider); ok {
		got = provider.Categories()
	}
	if !slices.Equal(got, categories) {
		t.Errorf("categories of %s are %v, want %v", singular, got, categories)
	}
}

func TestStorageErrorIsReturned(t *testing.T) {
	t.Parallel()
	unreachable := errors.New("unreachable")
	for _, group := range builtingroups.Standalone() {
		if !slices.ContainsFunc(group.Resources, resource.Resource.Stored) {
			continue
		}
		endpoints, err := group.Storage(deps(t, group, unreachable))
		if !errors.Is(err, unreachable) {
			t.Errorf("%s: error is %v, want %v", group.GroupVersion(), err, unreachable)
		}
		if len(endpoints) > 0 {
			t.Errorf("%s: got endpoints %v along with an error", group.GroupVersion(), slices.Sorted(maps.Keys(endpoints)))
		}
	}
}
