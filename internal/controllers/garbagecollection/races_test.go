// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	metadatafake "k8s.io/client-go/metadata/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/etcd/changes"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// raceFixture is a collector without workers. Its watches deliver only the events that the test passes to the observe method. It
// serves the kinds Owner and Dependent, in that order, and must run in a synctest bubble.
type raceFixture struct {
	*Collector
	t        *testing.T
	client   *metadatafake.FakeMetadataClient
	watches  map[string]*watch.FakeWatcher
	revision int
}

func resourceOf(kind string) schema.GroupVersionResource {
	return schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: strings.ToLower(kind) + "s"}
}

func newRaceFixture(t *testing.T) *raceFixture {
	t.Helper()
	f := &raceFixture{t: t, client: metadatafake.NewSimpleMetadataClient(metadatafake.NewTestScheme()), watches: map[string]*watch.FakeWatcher{}, revision: 1}
	f.Collector = &Collector{metadata: f.client, kinds: kinds{}, graph: newGraph(func(types.UID) {}), changes: &changes.Tracker{}}
	for _, name := range []string{"Owner", "Dependent"} {
		f.changes.Track(resourceOf(name).GroupResource(), "/"+name, nil)
		k := &kind{GroupVersionKind: resourceOf(name).GroupVersion().WithKind(name), resource: resourceOf(name), namespaced: true, watched: true}
		events := watch.NewFake()
		s := &source{graph: f.graph, kind: k, listed: make(chan struct{})}
		s.reflector = cache.NewReflector(cache.ToListWatcherWithWatchListSemantics(&cache.ListWatch{
			ListWithContextFunc: func(context.Context, metav1.ListOptions) (runtime.Object, error) {
				return &metav1.PartialObjectMetadataList{ResourceVersion: "1"}, nil
			},
			WatchFuncWithContext: func(context.Context, metav1.ListOptions) (watch.Interface, error) { return events, nil },
		}, f.client), &metav1.PartialObjectMetadata{}, s, 0)
		go s.reflector.RunWithContext(t.Context())
		f.kinds[k.GroupVersionKind], f.watches[name], f.sources = k, events, append(f.sources, s)
	}
	return f
}

// store creates or replaces an object on the server. An object with a finalizer is terminating.
func (f *raceFixture) store(kind, name, finalizer string, owners ...string) *metav1.PartialObjectMetadata {
	f.t.Helper()
	m := thing(name, finalizer, owners...)
	f.revision++
	m.APIVersion, m.Kind, m.ResourceVersion = "example.com/v1", kind, strconv.Itoa(f.revision)
	for i := range m.OwnerReferences {
		m.OwnerReferences[i].Kind, m.OwnerReferences[i].BlockOwnerDeletion = "Owner", new(true)
	}
	require.NoError(f.t, ignoreNotFound(f.client.Tracker().Delete(resourceOf(kind), m.Namespace, name)))
	require.NoError(f.t, f.client.Tracker().Create(resourceOf(kind), m, m.Namespace))
	return m
}

func (f *raceFixture) stored(kind, name string) *metav1.PartialObjectMetadata {
	f.t.Helper()
	m, err := f.client.Tracker().Get(resourceOf(kind), "here", name)
	require.NoError(f.t, err)
	return m.(*metav1.PartialObjectMetadata)
}

// observe delivers a watch event and waits until the graph reflects it.
func (f *raceFixture) observe(m *metav1.PartialObjectMetadata) {
	f.watches[m.Kind].Modify(m)
	synctest.Wait()
}

// sync processes one object. It ignores conflicts, because the collector would only requeue the object.
func (f *raceFixture) sync(uid types.UID) {
	f.t.Helper()
	if err := f.process(f.t.Context(), f.graph.get(uid)); !apierrors.IsConflict(err) {
		require.NoError(f.t, err)
	}
}

// beforeDelete registers a callback that runs before each delete of a Dependent. The fake client checks the delete's
// resourceVersion precondition after the callback returns.
func (f *raceFixture) beforeDelete(race func(attempt int)) (accepted *metav1.DeleteOptions) {
	accepted, attempt := &metav1.DeleteOptions{}, 0
	f.client.PrependReactor("delete", "dependents", func(action clienttesting.Action) (bool, runtime.Object, error) {
		attempt++
		race(attempt)
		request := action.(clienttesting.DeleteAction)
		options := request.GetDeleteOptions()
		if want := options.Preconditions.ResourceVersion; want != nil && *want != f.stored("Dependent", request.GetName()).ResourceVersion {
			return true, nil, apierrors.NewConflict(action.GetResource().GroupResource(), request.GetName(), errors.New("modified"))
		}
		*accepted = options
		return false, nil, nil
	})
	return accepted
}

// A dependent must still be orphaned if its watch event arrives while the collector is listing another kind.
func TestOrphanWhileWatchCatchesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newRaceFixture(t)
		dependent := f.store("Dependent", "dependent", "", "owner")
		require.NoError(t, f.sources[0].Add(f.store("Owner", "owner", metav1.FinalizerOrphanDependents)))
		f.client.PrependReactor("list", "owners", func(clienttesting.Action) (bool, runtime.Object, error) {
			f.observe(dependent)
			f.observe(f.store("Dependent", "unrelated", ""))
			return false, nil, nil
		})
		f.sync("owner")
		if got := f.stored("Owner", "owner").Finalizers; len(got) != 0 {
			t.Errorf("the owner still has finalizers %v", got)
		}
		f.observe(dependent)
		require.NoError(t, f.client.Tracker().Delete(resourceOf("Owner"), "here", "owner"))
		require.NoError(t, f.sources[0].Delete(thing("owner", "")))
		f.sync("dependent")
		if got := f.stored("Dependent", "dependent").OwnerReferences; len(got) != 0 {
			t.Errorf("the orphan still has owners %v", got)
		}
	})
}

func TestForegroundWaitsForUnobservedDependent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newRaceFixture(t)
		f.store("Dependent", "dependent", "example.com/held", "owner")
		f.observe(f.store("Owner", "owner", metav1.FinalizerDeleteDependents))
		f.sync("owner")
		if len(f.stored("Owner", "owner").Finalizers) == 0 {
			t.Fatal("the owner's finalizer was removed before its blocking dependent was gone")
		}
		require.NoError(t, f.client.Tracker().Delete(resourceOf("Dependent"), "here", "dependent"))
		f.sync("owner")
		if got := f.stored("Owner", "owner").Finalizers; len(got) != 0 {
			t.Errorf("the owner still has finalizers %v", got)
		}
	})
}

func TestStalePropagationPolicyIsIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newRaceFixture(t)
		f.observe(f.store("Dependent", "dependent", "", "owner"))
		f.observe(f.store("Owner", "owner", metav1.FinalizerOrphanDependents))
		f.store("Owner", "owner", metav1.FinalizerDeleteDependents)
		f.sync("owner")
		if len(f.stored("Dependent", "dependent").OwnerReferences) != 1 {
			t.Error("the dependent was orphaned after the policy had changed to Foreground")
		}
	})
}

func TestAdoptionDuringDeleteRetry(t *testing.T) {
	for adoptAt := 1; adoptAt <= 3; adoptAt++ {
		synctest.Test(t, func(t *testing.T) {
			f := newRaceFixture(t)
			f.observe(f.store("Owner", "adopter", ""))
			f.observe(f.store("Dependent", "dependent", "", "missing"))
			accepted := f.beforeDelete(func(attempt int) {
				owner := "missing"
				if attempt >= adoptAt {
					owner = "adopter"
				}
				f.store("Dependent", "dependent", "", owner)
			})
			f.sync("dependent")
			if accepted.Preconditions != nil {
				t.Errorf("an object adopted before attempt %d was deleted", adoptAt)
			}
		})
	}
}

// If a client adds the orphan finalizer just before the collector's delete, the delete must use the Orphan policy. The Background
// policy would remove that finalizer and delete the object's own dependents.
func TestOrphanFinalizerAddedDuringDelete(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newRaceFixture(t)
		f.observe(f.store("Dependent", "dependent", "", "missing"))
		accepted := f.beforeDelete(func(int) {
			m := f.store("Dependent", "dependent", "", "missing")
			m.Finalizers = []string{metav1.FinalizerOrphanDependents}
			require.NoError(t, f.client.Tracker().Update(resourceOf(m.Kind), m, m.Namespace))
		})
		f.sync("dependent")
		if got := ptr.Deref(accepted.PropagationPolicy, ""); got != metav1.DeletePropagationOrphan {
			t.Errorf("deleted with policy %q, want Orphan", got)
		}
	})
}
