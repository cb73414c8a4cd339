// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/apis/example"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/storage"
	cachermetrics "k8s.io/apiserver/pkg/storage/cacher/metrics"
	"k8s.io/apiserver/pkg/storage/feature"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func backends() map[string]func(t *testing.T) (Backend, *clientv3.Client) {
	return map[string]func(t *testing.T) (Backend, *clientv3.Client){
		"embedded": func(t *testing.T) (Backend, *clientv3.Client) {
			t.Helper()
			e := start(t)
			return e, e.client
		},
		"external": func(t *testing.T) (Backend, *clientv3.Client) {
			t.Helper()
			address := freePort(t, "http")
			startEtcdServer(t, address)
			x := connect(t, ExternalConfig{Endpoints: []string{address.String()}})
			require.NoError(t, WaitReady(t.Context(), x))
			return x, x.client
		},
	}
}

// A write to another resource leaves the watch cache behind etcd's revision. Consistent reads must still return every object.
func TestReadsWhileOthersWrite(t *testing.T) {
	cachermetrics.Register() // unregistered metrics record nothing
	for name, connected := range backends() {
		t.Run(name, func(t *testing.T) {
			resetFeatures(t)
			backend, client := connected(t)
			s := decorated(t, backend, name+"pods", true)
			require.Until(t, "consistent reads from the watch cache", func() bool {
				return feature.DefaultFeatureSupportChecker.Supports(storage.RequestWatchProgress)
			})
			writeUnrelatedKey(t, client)
			const count = 3
			before := consistentReads(t, name+"pods", "true")
			for reading, read := range map[string]func(*testing.T, storage.Interface) []string{"list": listedNames, "watch": watchedNames} {
				for n := range count {
					pod := &example.Pod{Namespace: "ns", Name: fmt.Sprintf("%s-%d", reading, n)}
					require.NoError(t, s.Create(t.Context(), podsPrefix+"ns/"+pod.Name, pod, &example.Pod{}, 0))
					_, err := client.Put(t.Context(), "/other", "one more")
					require.NoError(t, err)
					if names := read(t, s); !slices.Contains(names, pod.Name) {
						t.Errorf("%s: the newly created %s is missing from %v", reading, pod.Name, names)
					}
				}
			}
			if got := consistentReads(t, name+"pods", "true") - before; got != count {
				t.Errorf("%v lists were read from the cache, want %d", got, count)
			}
		})
	}
}

// A new watch must receive its pending events first, not a progress notification that was requested for the previous watch.
func TestProgressIsPerWatch(t *testing.T) {
	for name, connected := range backends() {
		t.Run(name, func(t *testing.T) {
			backend, client := connected(t)
			s := withStreamPerWatch(pods(t, backend.Uncached(), "pods", true))
			begin := func(after int64) watch.Interface {
				predicate := everything(0, "")
				predicate.AllowWatchBookmarks = true
				w, err := s.Watch(t.Context(), podsPrefix, storage.ListOptions{
					Predicate: predicate, Recursive: true, ProgressNotify: true, ResourceVersion: strconv.FormatInt(after, 10),
				})
				require.NoError(t, err)
				return w
			}
			for n := range 5 {
				put, err := client.Put(t.Context(), "/other", "x")
				require.NoError(t, err)
				last := begin(put.Header.Revision)
				pod := &example.Pod{Namespace: "ns", Name: fmt.Sprint("p", n)}
				require.NoError(t, s.Create(t.Context(), podsPrefix+"ns/"+pod.Name, pod, &example.Pod{}, 0))
				<-last.ResultChan()
				for range 100 { // enough requests that some are still pending when the next watch starts
					require.NoError(t, s.RequestWatchProgress(t.Context()))
				}
				next := begin(put.Header.Revision)
				if event := <-next.ResultChan(); event.Type != watch.Added {
					t.Errorf("want an Added event for %s first, got %s %+v", pod.Name, event.Type, event.Object)
				}
				require.NoError(t, s.RequestWatchProgress(t.Context()))
				if event := <-next.ResultChan(); event.Type != watch.Bookmark {
					t.Errorf("after the progress request, got %s %+v, want a bookmark", event.Type, event.Object)
				}
				last.Stop()
				next.Stop()
				require.NoError(t, s.RequestWatchProgress(t.Context()))
			}
		})
	}
}

func writeUnrelatedKey(t *testing.T, client *clientv3.Client) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			_, _ = client.Put(ctx, "/other", "x")
		}
	}()
	t.Cleanup(func() { cancel(); <-done })
}

func listedNames(t *testing.T, s storage.Interface) []string {
	t.Helper()
	return podNames(list(t, s, storage.ListOptions{Predicate: everything(0, "")}).Items)
}

func watchedNames(t *testing.T, s storage.Interface) []string {
	t.Helper()
	predicate := everything(0, "")
	predicate.AllowWatchBookmarks = true
	w, err := s.Watch(t.Context(), podsPrefix, storage.ListOptions{Predicate: predicate, SendInitialEvents: new(true), Recursive: true})
	require.NoError(t, err)
	defer w.Stop()
	var pods []example.Pod
	for event := range w.ResultChan() {
		pod, ok := event.Object.(*example.Pod)
		if !ok {
			t.Fatalf("got event %+v, want one with a pod", event)
		}
		if event.Type == watch.Bookmark {
			break
		}
		pods = append(pods, *pod)
	}
	return podNames(pods)
}

func podNames(pods []example.Pod) []string {
	names := make([]string, 0, len(pods))
	for _, pod := range pods {
		names = append(names, pod.Name)
	}
	return names
}

func TestCacherMatchesUpstream(t *testing.T) {
	address := freePort(t, "http")
	startEtcdServer(t, address)
	x := connect(t, ExternalConfig{Endpoints: []string{address.String()}})
	ours := decorated(t, x, "pods", true)

	config := podConfig(t, false)
	config.Transport.ServerList, config.Prefix = x.config.Endpoints, DefaultPrefix
	upstream, destroy, err := podArgs(config).Open(genericregistry.StorageWithCacher())
	require.NoError(t, err)
	t.Cleanup(destroy)
	require.Until(t, "the upstream watch cache", func() bool {
		return upstream.ReadinessCheck() == nil && feature.DefaultFeatureSupportChecker.Supports(storage.RequestWatchProgress)
	})
	compareStorage(t, x.client, upstream, ours)
}

// compareStorage creates, updates and deletes pods, and checks that two storages return the same lists and watch events.
func compareStorage(t *testing.T, client *clientv3.Client, want, got storage.Interface) {
	t.Helper()
	all := storage.ListOptions{Predicate: everything(0, "")}
	events := func(s storage.Interface) func() watch.Event {
		w, err := s.Watch(t.Context(), podsPrefix, storage.ListOptions{Predicate: all.Predicate, Recursive: true, ResourceVersion: list(t, s, all).ResourceVersion})
		require.NoError(t, err)
		t.Cleanup(w.Stop)
		return func() watch.Event {
			event := <-w.ResultChan()
			if cached, ok := event.Object.(runtime.CacheableObject); ok {
				event.Object = cached.GetObject()
			}
			return event
		}
	}
	wantEvent, gotEvent := events(want), events(got)
	for step := range 9 {
		name := fmt.Sprint("pod-", step%3)
		key, out := podsPrefix+"ns/"+name, &example.Pod{}
		switch step / 3 {
		case 0:
			require.NoError(t, got.Create(t.Context(), key, &example.Pod{Namespace: "ns", Name: name, Labels: map[string]string{"app": "agent"}}, out, 0))
		case 1:
			require.NoError(t, got.GuaranteedUpdate(t.Context(), key, out, false, nil, storage.SimpleUpdate(func(obj runtime.Object) (runtime.Object, error) {
				obj.(*example.Pod).Labels["app"] = name
				return obj, nil
			}), nil))
		case 2:
			require.NoError(t, got.Delete(t.Context(), key, out, nil, storage.ValidateAllObjectFunc, nil, storage.DeleteOptions{}))
		}
		// Write an unrelated key, so that the watch cache lags behind etcd and lists must wait for a progress notification.
		_, err := client.Put(t.Context(), "/other", "x")
		require.NoError(t, err)
		if diff := cmp.Diff(list(t, want, all), list(t, got, all)); diff != "" {
			t.Errorf("step %d: list (-want +got):\n%s", step, diff)
		}
		if diff := cmp.Diff(wantEvent(), gotEvent()); diff != "" {
			t.Errorf("step %d: event (-want +got):\n%s", step, diff)
		}
	}
}

type countedProgress struct {
	storage.Interface
	requests *atomic.Int64
}

// RequestWatchProgress counts the requests of readers. Those of the cache's timer have no user.
func (s countedProgress) RequestWatchProgress(ctx context.Context) error {
	if _, ok := request.UserFrom(ctx); ok {
		s.requests.Add(1)
	}
	return s.Interface.RequestWatchProgress(ctx)
}

func TestImmediateProgress(t *testing.T) {
	resetFeatures(t)
	e := start(t)
	ctx := request.WithUser(t.Context(), &user.DefaultInfo{})
	for immediate, want := range map[bool]int64{false: 0, true: 1} {
		var requests atomic.Int64
		counted := storageargs.Decorator(func(args storageargs.Args) (storage.Interface, factory.DestroyFunc, error) {
			raw, destroy, err := args.Open(e.Uncached())
			return countedProgress{raw, &requests}, destroy, err
		})
		s := pods(t, withCacher(e, counted, cacherOptions{immediateProgress: immediate}), "pods", true)
		pod := &example.Pod{Namespace: "ns", Name: strconv.FormatBool(immediate)}
		require.NoError(t, s.Create(ctx, podsPrefix+"ns/"+pod.Name, pod, &example.Pod{}, 0))
		require.Eventually(t, func() error { // the cache and its watch start in the background
			_, err := e.client.Put(ctx, "/other", "one more")
			require.NoError(t, err)
			var list example.PodList
			if err := s.GetList(ctx, podsPrefix, storage.ListOptions{Recursive: true, Predicate: everything(0, "")}, &list); err != nil {
				return err
			}
			if !slices.ContainsFunc(list.Items, func(p example.Pod) bool { return p.Name == pod.Name }) {
				t.Errorf("immediate=%t: the list lacks the new pod", immediate)
			}
			if got := requests.Swap(0); got != want {
				return fmt.Errorf("immediate=%t: the list requested progress %d times, want %d", immediate, got, want)
			}
			return nil
		})
	}
}
