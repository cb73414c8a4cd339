// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/registry/generic"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"
	clientrest "k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// wrappedShips hides some fields when a list request has the label selector "!guest". It also drops all watch events.
type wrappedShips struct {
	*genericregistry.Store
	watches *atomic.Int32
}

func isGuest(options *metainternalversion.ListOptions) bool {
	return options.LabelSelector != nil && options.LabelSelector.String() == "!guest"
}

func (s wrappedShips) List(ctx context.Context, options *metainternalversion.ListOptions) (runtime.Object, error) {
	list, err := s.Store.List(ctx, options)
	if err == nil && isGuest(options) {
		for i := range list.(*ShipList).Items {
			ship := &list.(*ShipList).Items[i]
			ship.Port = ""
			delete(ship.Labels, "cargo")
		}
	}
	return list, err
}

func (s wrappedShips) Watch(ctx context.Context, options *metainternalversion.ListOptions) (watch.Interface, error) {
	if isGuest(options) { // ignore other watches, such as the garbage collector's
		s.watches.Add(1)
	}
	events, err := s.Store.Watch(ctx, options)
	if err != nil {
		return nil, err
	}
	return watch.Filter(events, func(event watch.Event) (watch.Event, bool) { return event, false }), nil
}

func TestWrappedStorageIsServedPerRequest(t *testing.T) {
	t.Parallel()
	var port, watches atomic.Int32
	group := fleet()
	group.Storage = func(deps registry.Deps) (map[string]rest.Storage, error) {
		endpoints, err := fleet().Storage(deps)
		store := endpoints["ships"].(*genericregistry.Store)
		store.Decorator = func(object runtime.Object) {
			if list, ok := object.(*ShipList); ok {
				for i := range list.Items {
					list.Items[i].Port = fmt.Sprint("port-", port.Load())
				}
			}
		}
		return map[string]rest.Storage{"ships": wrappedShips{store, &watches}}, err
	}
	c, err := NewConfig(t.Context(), optionsWithGroups(t, group))
	require.NoError(t, err)
	s, err := New(t.Context(), c.Complete())
	require.NoError(t, err)
	run(t, s)
	ready(t, s)
	const ships = "/apis/fleet.test/v1/namespaces/default/ships"
	send(t, s, testRequest{"POST", ships, "", `{"metadata":{"name":"first","labels":{"cargo":"tea"}}}`, http.StatusCreated})
	list := func(query string) string { return send(t, s, testRequest{"GET", ships + query, "", "", http.StatusOK}) }

	for _, want := range []string{"port-0", "port-1"} {
		if got := list(""); !strings.Contains(got, want) || !strings.Contains(got, `"tea"`) {
			t.Errorf("the full list lacks %s or the label: %s", want, got)
		}
		if got := list("?labelSelector=!guest"); strings.Contains(got, "port-") || strings.Contains(got, `"tea"`) {
			t.Errorf("the list with the selector !guest includes fields that should be hidden: %s", got)
		}
		port.Add(1)
	}

	client, err := clientrest.HTTPClientFor(s.Generic.LoopbackClientConfig)
	require.NoError(t, err)
	for range 3 {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.Generic.LoopbackClientConfig.Host+ships+"?watch=1&labelSelector=!guest&resourceVersion=1000000", nil)
		require.NoError(t, err)
		response, err := client.Do(request)
		require.NoError(t, err)
		defer response.Body.Close()
	}
	if got := watches.Load(); got != 3 {
		t.Errorf("3 requests called Watch %d times, want 3", got)
	}
}

// The storage of this test changes each list, against its declaration, which shows whether the list cache is in use.
func TestDeclaredListsAreCachedUnlessWrapped(t *testing.T) {
	t.Parallel()
	type wrappedGetter struct{ generic.RESTOptionsGetter }
	for name, test := range map[string]struct{ wrapsStorage, wrapsGetter, cached bool }{
		"as declared":     {cached: true},
		"wrapped storage": {wrapsStorage: true},
		"wrapped getter":  {wrapsGetter: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			declared := countingFleet().DeclareListedAsStored("ships")
			group := declared
			if test.wrapsStorage {
				group.Storage = func(deps registry.Deps) (map[string]rest.Storage, error) { return declared.Storage(deps) }
			}
			c, err := NewConfig(t.Context(), optionsWithGroups(t, group))
			require.NoError(t, err)
			if test.wrapsGetter {
				c.Generic.RESTOptionsGetter = wrappedGetter{c.Generic.RESTOptionsGetter}
			}
			s, err := New(t.Context(), c.Complete())
			require.NoError(t, err)
			run(t, s)
			ready(t, s)
			const ships = "/apis/fleet.test/v1/namespaces/default/ships"
			send(t, s, testRequest{"POST", ships, "", `{"metadata":{"name":"first"}}`, http.StatusCreated})
			var ports [2]string
			for i := range ports {
				var list ShipList
				require.NoError(t, json.Unmarshal([]byte(send(t, s, testRequest{"GET", ships, "", "", http.StatusOK})), &list))
				ports[i] = list.Items[0].Port
			}
			if cached := ports[0] == ports[1]; cached != test.cached {
				t.Errorf("two lists have the ports %q; cached is %t, want %t", ports, cached, test.cached)
			}
		})
	}
}

// countingFleet returns a group whose Ships have another port in each list.
func countingFleet() registry.Group {
	var lists atomic.Int32
	group := fleet()
	group.Storage = func(deps registry.Deps) (map[string]rest.Storage, error) {
		endpoints, err := fleet().Storage(deps)
		endpoints["ships"].(*genericregistry.Store).Decorator = func(object runtime.Object) {
			if list, ok := object.(*ShipList); ok && len(list.Items) > 0 {
				list.Items[0].Port = fmt.Sprint(lists.Add(1))
			}
		}
		return endpoints, err
	}
	return group
}

func TestHasBuiltinStorage(t *testing.T) {
	t.Parallel()
	for _, group := range newOptions(t, t.TempDir(), nil).Extension().AllGroups() {
		if !builtingroups.Provides(group) {
			t.Errorf("Provides(%q) = false, want true; the group would get no list cache and no shared watches", group.Name)
		}
		wrapped := group
		wrapped.Storage = func(deps registry.Deps) (map[string]rest.Storage, error) { return group.Storage(deps) }
		if builtingroups.Provides(wrapped) {
			t.Errorf("Provides(%q) = true for wrapped storage, want false", group.Name)
		}
	}
}
