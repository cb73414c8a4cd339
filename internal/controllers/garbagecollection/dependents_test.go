// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/value"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/internal/apiserver/customkinds"
	"github.com/pinnace-io/pinnace/internal/etcd/changes"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// fakeEtcd stores the one Dependent of a raceFixture. It serves the watch cache of that kind, and the reads of a Catalog.
type fakeEtcd struct {
	clientv3.KV
	fixture   *raceFixture
	dependent *metav1.PartialObjectMetadata
	events    *watch.RaceFreeFakeWatcher
	// hangs keeps progress requests unanswered.
	hangs bool
	// scans counts the reads of all Dependents, through the API or not.
	scans int
}

func (e *fakeEtcd) Get(_ context.Context, key string, _ ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	if strings.HasPrefix(key, "/apiextensions.k8s.io/") { // its empty value has no owners
		return &clientv3.GetResponse{Kvs: []*mvccpb.KeyValue{{Key: []byte(key + "dependents.example.com")}}}, nil
	}
	if !strings.HasPrefix(key, "/example.com/") {
		return &clientv3.GetResponse{}, nil
	}
	e.scans++
	stored, err := json.Marshal(e.dependent)
	return &clientv3.GetResponse{Kvs: []*mvccpb.KeyValue{{Key: []byte(key + e.dependent.Name), Value: stored}}}, err
}

type fakeStorage struct {
	storage.Interface
	etcd *fakeEtcd
}

func (s fakeStorage) Watch(context.Context, string, storage.ListOptions) (watch.Interface, error) {
	return s.etcd.events, nil
}

func (s fakeStorage) RequestWatchProgress(context.Context) error {
	if !s.etcd.hangs {
		s.etcd.events.Action(watch.Bookmark, &metav1.PartialObjectMetadata{ResourceVersion: strconv.Itoa(s.etcd.fixture.revision)})
	}
	return nil
}

// track lets the tracker follow Dependents, and optionally makes them a custom kind.
func (f *raceFixture) track(custom bool) *fakeEtcd {
	etcd := &fakeEtcd{fixture: f, events: watch.NewRaceFreeFake()}
	resource := resourceOf("Dependent").GroupResource()
	tracked, _ := f.changes.Track(resource, "/Dependent", fakeStorage{etcd: etcd})
	w, err := tracked.Watch(f.t.Context(), "/Dependent", storage.ListOptions{ProgressNotify: true, ResourceVersion: "1"})
	require.NoError(f.t, err)
	f.t.Cleanup(w.Stop)
	go func() {
		for open := true; open; {
			_, open = <-w.ResultChan()
		}
	}()
	f.client.PrependReactor("list", resource.Resource, func(clienttesting.Action) (bool, runtime.Object, error) {
		etcd.scans++
		return false, nil, nil
	})
	if custom {
		f.sources[1].kind.definition = &customkinds.Definition{}
		f.custom.set(resource, f.sources[1])
		f.sources = f.sources[:1]
		f.catalog = &customkinds.Catalog{KV: etcd, Compiled: func(string) bool { return false }, Transformers: func() value.ResourceTransformers { return nil }}
	}
	return etcd
}

// A dependent that was created just before its owner's deletion must be found. Its kind is read only if a watch is stuck.
func TestNewDependentIsFound(t *testing.T) {
	const never = time.Hour
	for name, test := range map[string]struct {
		watchLag  time.Duration
		etcdHangs bool
		scans     int
	}{
		"the watch is current":                    {0, false, 0},
		"the watch lags":                          {20 * time.Millisecond, false, 0},
		"the watch is stuck":                      {never, false, 1},
		"etcd reports neither write nor progress": {never, true, 1},
	} {
		for _, finalizer := range []string{metav1.FinalizerDeleteDependents, metav1.FinalizerOrphanDependents} {
			for kind, custom := range map[string]bool{"built-in": false, "custom": true} {
				t.Run(name+"/"+finalizer+"/"+kind, func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) {
						f := newRaceFixture(t)
						etcd := f.track(custom)
						etcd.hangs, etcd.dependent = test.etcdHangs, f.store("Dependent", "dependent", "", "owner")
						if !test.etcdHangs {
							etcd.events.Add(etcd.dependent)
						}
						defer time.AfterFunc(test.watchLag, func() { f.watches["Dependent"].Add(etcd.dependent) }).Stop()
						f.observe(f.store("Owner", "owner", finalizer))

						dependents, err := f.currentDependents(t.Context(), f.graph.get("owner"))
						require.NoError(t, err)
						if dependents["dependent"] == nil || etcd.scans != test.scans {
							t.Errorf("found %v with %d scans, want the dependent with %d", dependents, etcd.scans, test.scans)
						}
						f.sync("owner")
						owners, waits := f.stored("Dependent", "dependent").OwnerReferences, slices.Contains(f.stored("Owner", "owner").Finalizers, finalizer)
						foreground := finalizer == metav1.FinalizerDeleteDependents
						if diff := cmp.Diff([]bool{foreground, foreground}, []bool{waits, len(owners) > 0}); diff != "" {
							t.Errorf("the owner waits, and is still referred to (-want +got):\n%s", diff)
						}
					})
				})
			}
		}
	}
}

// An own store counts its versions apart from etcd, so a higher version says nothing about its watch.
func TestDependentInAnotherDatabaseIsFound(t *testing.T) {
	for _, inEtcd := range []string{"Owner", "Dependent"} {
		t.Run("only the "+inEtcd+" is in etcd", func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newRaceFixture(t)
				f.changes = &changes.Tracker{}
				f.changes.Track(resourceOf(inEtcd).GroupResource(), "/"+inEtcd, nil)
				f.revision = 1000
				f.observe(f.store("Dependent", "unrelated", ""))
				f.store("Dependent", "dependent", "", "owner")
				f.revision = 1
				f.observe(f.store("Owner", "owner", metav1.FinalizerOrphanDependents))

				began := time.Now()
				dependents, err := f.currentDependents(t.Context(), f.graph.get("owner"))
				require.NoError(t, err)
				if waited := time.Since(began); dependents["dependent"] == nil || waited > 0 {
					t.Errorf("found %v after %v, want the dependent at once", dependents, waited)
				}
			})
		})
	}
}
