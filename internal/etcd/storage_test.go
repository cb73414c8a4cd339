// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/apis/example"
	"k8s.io/apiserver/pkg/storage"
	cachermetrics "k8s.io/apiserver/pkg/storage/cacher/metrics"
	"k8s.io/apiserver/pkg/storage/feature"
	"k8s.io/component-base/metrics/testutil"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func createPods(t testing.TB, s storage.Interface, count int) *example.Pod {
	t.Helper()
	out := &example.Pod{}
	for n := range count {
		pod := &example.Pod{Namespace: "ns", Name: fmt.Sprintf("pod-%05d", n)}
		*out = example.Pod{}
		require.NoError(t, s.Create(t.Context(), podsPrefix+"ns/"+pod.Name, pod, out, 0))
	}
	return out
}

func list(t testing.TB, s storage.Interface, opts storage.ListOptions) *example.PodList {
	t.Helper()
	out := &example.PodList{}
	opts.Recursive = true
	require.NoError(t, s.GetList(t.Context(), podsPrefix, opts, out))
	return out
}

// everything returns a predicate that matches all objects. The limit argument is the page size, or 0 for no pagination.
func everything(limit int64, continuation string) storage.SelectionPredicate {
	predicate := storage.Everything
	predicate.Limit, predicate.Continue = limit, continuation
	predicate.GetAttrs = podAttrs
	return predicate
}

// resetFeatures installs an empty etcd feature checker for the test, as in a new process.
func resetFeatures(t *testing.T) {
	t.Helper()
	before := feature.DefaultFeatureSupportChecker
	feature.DefaultFeatureSupportChecker = feature.NewDefaultFeatureSupportChecker()
	t.Cleanup(func() { feature.DefaultFeatureSupportChecker = before })
}

// A write to another resource advances etcd's revision. The watch cache learns the new revision only if RequestWatchProgress is
// registered as supported and the progress request is sent on the cache's own watch stream.
func TestConsistentReadsFromTheCache(t *testing.T) {
	cachermetrics.Register() // unregistered metrics record nothing
	resetFeatures(t)
	if feature.DefaultFeatureSupportChecker.Supports(storage.RequestWatchProgress) {
		t.Fatal("a new feature checker already reports support")
	}
	e := start(t)
	if !feature.DefaultFeatureSupportChecker.Supports(storage.RequestWatchProgress) {
		t.Fatal("Start did not register RequestWatchProgress")
	}
	s := decorated(t, e, "consistentpods", true)
	createPods(t, s, 3)
	for n := range 5 {
		put, err := e.client.Put(t.Context(), "/other", fmt.Sprint(n))
		require.NoError(t, err)
		got := list(t, s, storage.ListOptions{Predicate: everything(0, "")})
		if len(got.Items) != 3 {
			t.Errorf("got %d pods, want 3", len(got.Items))
		}
		if revision, err := (storage.APIObjectVersioner{}).ParseResourceVersion(got.ResourceVersion); err != nil || int64(revision) < put.Header.Revision {
			t.Errorf("the list is at revision %d, want at least %d, the revision of the last write", revision, put.Header.Revision)
		}
	}
	// A list that gives up waiting for the cache falls back to etcd, and is not counted.
	if got := consistentReads(t, "consistentpods", "true"); got != 5 {
		t.Errorf("%v lists were read from the cache, want 5", got)
	}

	// For comparison, lists bypass the watch cache when RequestWatchProgress is not registered as supported.
	feature.DefaultFeatureSupportChecker = feature.NewDefaultFeatureSupportChecker()
	list(t, s, storage.ListOptions{Predicate: everything(0, "")})
	if got := consistentReads(t, "consistentpods", "true"); got != 5 {
		t.Errorf("%v lists were read from the cache without progress notifications", got)
	}
}

func consistentReads(t *testing.T, resource, success string) float64 {
	t.Helper()
	got, err := testutil.GetCounterMetricValue(cachermetrics.ConsistentReadTotal.WithLabelValues("", resource, success, "false"))
	require.NoError(t, err)
	return got
}

func TestWatchList(t *testing.T) {
	resetFeatures(t)
	e := start(t)
	s := decorated(t, e, "pods", true)
	createPods(t, s, 3)
	_, err := e.client.Put(t.Context(), "/other", "x")
	require.NoError(t, err)
	begin := true
	predicate := everything(0, "")
	predicate.AllowWatchBookmarks = true
	w, err := s.Watch(t.Context(), podsPrefix, storage.ListOptions{Predicate: predicate, SendInitialEvents: &begin, Recursive: true})
	require.NoError(t, err)
	defer w.Stop()
	var names []string
	deadline := time.After(require.Timeout)
	for ended := false; !ended; {
		select {
		case event := <-w.ResultChan():
			pod, ok := event.Object.(*example.Pod)
			switch {
			case !ok:
				t.Fatalf("got event %+v, want one with a pod", event)
			case event.Type == watch.Added:
				names = append(names, pod.Name)
			case event.Type == watch.Bookmark:
				ended = pod.Annotations[metav1.InitialEventsAnnotationKey] == "true"
			}
		case <-deadline:
			t.Fatal("timed out waiting for the initial-events-end bookmark")
		}
	}
	if got := strings.Join(names, " "); got != "pod-00000 pod-00001 pod-00002" {
		t.Errorf("got initial events for %s, want the three pods in order", got)
	}
	createPod := &example.Pod{Namespace: "ns", Name: "new"}
	require.NoError(t, s.Create(t.Context(), podsPrefix+"ns/new", createPod, &example.Pod{}, 0))
	event := <-w.ResultChan()
	if cached, ok := event.Object.(runtime.CacheableObject); ok {
		event.Object = cached.GetObject()
	}
	if pod, ok := event.Object.(*example.Pod); !ok || event.Type != watch.Added || pod.Name != "new" {
		t.Errorf("got event %+v, want an Added event for the new pod", event)
	}
}

func TestPaginatedLists(t *testing.T) {
	require.Long(t)
	resetFeatures(t)
	e := start(t)
	config := podConfig(t, false)
	raw, destroy, err := storageFactory{e, nil}.newStorage(podArgs(config))
	require.NoError(t, err)
	t.Cleanup(destroy)
	const count = 1201
	last := createPods(t, raw, count)
	for name, s := range map[string]storage.Interface{"the store": raw, "the watch cache": decorated(t, e, "pods", true)} {
		if got := list(t, s, storage.ListOptions{Predicate: everything(0, "")}); len(got.Items) != count || got.ResourceVersion != last.ResourceVersion {
			t.Errorf("%s: got %d pods at revision %s, want %d at revision %s", name, len(got.Items), got.ResourceVersion, count, last.ResourceVersion)
		}
		var pages, total int
		for continuation := ""; pages == 0 || continuation != ""; pages++ {
			got := list(t, s, storage.ListOptions{Predicate: everything(500, continuation)})
			total += len(got.Items)
			if len(got.Items) > 500 {
				t.Errorf("%s: got a page of %d pods, want at most 500", name, len(got.Items))
			}
			continuation = got.Continue
		}
		if pages != 3 || total != count {
			t.Errorf("%s: got %d pods on %d pages, want all pods on 3 pages", name, total, pages)
		}
	}
	if feature.DefaultFeatureSupportChecker.Supports(storage.RangeStream) {
		t.Error("RangeStream is now supported; update the package comment, which says that it is not")
	}
}

func TestKeysMatchKubeAPIServer(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ configured, key string }{
		"the default": {"", "/registry/pods/ns/pod-00000"},
		"another one": {"/a/b", "/a/b/pods/ns/pod-00000"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := start(t, func(c *EmbeddedConfig) { c.Prefix = tt.configured })
			createPods(t, decorated(t, e, "pods", true), 1)
			got, err := e.client.Get(t.Context(), tt.key)
			require.NoError(t, err)
			if len(got.Kvs) != 1 || !strings.HasPrefix(string(got.Kvs[0].Value), "k8s\x00") {
				t.Errorf("%s: got %v, want one protobuf value", tt.key, got.Kvs)
			}
		})
	}
}

func TestDecoratorErrors(t *testing.T) {
	checkLeaks(t)
	e := start(t)
	build := func(prefix string, codec runtime.Codec) error {
		config := podConfig(t, false)
		config.Codec = codec
		args := podArgs(config)
		args.ResourcePrefix = prefix
		_, _, err := args.Open(e.Decorator())
		return err
	}
	codec := podConfig(t, false).Codec
	wantError(t, build("pods", codec), "%s: storage of pods: resourcePrefix needs to start from /", e)
	foreign := serializer.NewCodecFactory(runtime.NewScheme()).LegacyCodec(schema.GroupVersion{Group: "g", Version: "v1"})
	if err := build(podsPrefix, foreign); err == nil || !strings.HasPrefix(err.Error(), e.String()+": watch cache of pods: storage codec doesn't seem to match given type: ") {
		t.Errorf("got error %v, want a codec mismatch", err)
	}
	if n := e.gate.OpenClients(); n != 1 {
		t.Errorf("%d clients are open, want only the backend's own client", n)
	}
	closeBackend(t, e)
	wantError(t, build(podsPrefix, codec), "%s: storage of pods: etcdserver: server stopped", e)
}

// Destroying a storage twice must be safe, because a resource and its subresources share the storage and each destroys it.
func TestDestroyedTwice(t *testing.T) {
	checkLeaks(t)
	e := start(t)
	s, destroy, err := podArgs(podConfig(t, false)).Open(e.Decorator())
	require.NoError(t, err)
	createPods(t, s, 1)
	destroy()
	destroy()
	if n := e.gate.OpenClients(); n != 1 {
		t.Errorf("%d clients are open, want only the backend's own client", n)
	}
}

// Destroying storage after Close is the wrong order, but must not hang or panic.
func TestStorageThatIsDestroyedAfterClose(t *testing.T) {
	checkLeaks(t)
	e := start(t)
	s, destroy, err := podArgs(podConfig(t, false)).Open(e.Decorator())
	require.NoError(t, err)
	createPods(t, s, 1)
	closeBackend(t, e)
	if err := s.Get(t.Context(), podsPrefix+"ns/pod-00000", storage.GetOptions{}, &example.Pod{}); err == nil || !strings.Contains(err.Error(), "server stopped") {
		t.Errorf("a read after Close returned %v, want a server stopped error", err)
	}
	destroy()
}

func TestRequestsAreCanceled(t *testing.T) {
	t.Parallel()
	e := start(t)
	s := decorated(t, e, "pods", true)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	pod := &example.Pod{Namespace: "ns", Name: "a"}
	if err := s.Create(ctx, podsPrefix+"ns/a", pod, &example.Pod{}, 0); err == nil {
		t.Error("a write with a canceled context succeeded")
	}
	if err := s.Get(ctx, podsPrefix+"ns/a", storage.GetOptions{}, &example.Pod{}); err == nil || storage.IsNotFound(err) {
		t.Errorf("a read with a canceled context returned %v, want a cancellation error", err)
	}
}

// Compaction uses the same protocol as kube-apiserver, so that Pinnace and kube-apiserver can run on each other's data.
func TestCompaction(t *testing.T) {
	t.Parallel()
	e := start(t, func(c *EmbeddedConfig) { c.CompactionInterval = 200 * time.Millisecond })
	first, err := e.client.Put(t.Context(), "/key", "1")
	require.NoError(t, err)
	_, err = e.client.Put(t.Context(), "/key", "2")
	require.NoError(t, err)
	require.Until(t, "compaction", func() bool { return e.compactor.CompactRevision() > first.Header.Revision })
	if _, err := e.client.Get(t.Context(), "/key", clientv3.WithRev(first.Header.Revision)); err == nil || !strings.Contains(err.Error(), "compacted") {
		t.Errorf("a read of an old revision returned %v, want a compaction error", err)
	}
	if got, err := e.client.Get(t.Context(), "compact_rev_key"); err != nil || len(got.Kvs) != 1 {
		t.Errorf("got %v and error %v, want kube-apiserver's compaction key to exist", got, err)
	}
}

func TestCompactionInterval(t *testing.T) {
	t.Parallel()
	for configured, want := range map[time.Duration]time.Duration{0: 5 * time.Minute, -1: 0, time.Second: time.Second} {
		if got := compactionInterval(configured); got != want {
			t.Errorf("%s: %s, want %s", configured, got, want)
		}
	}
}

// If any etcd lacks RequestWatchProgress, k8s.io/apiserver disables the feature for the whole process. Start must log this.
func TestWatchProgressUnsupported(t *testing.T) {
	before := feature.DefaultFeatureSupportChecker
	feature.DefaultFeatureSupportChecker = unsupported{before}
	t.Cleanup(func() { feature.DefaultFeatureSupportChecker = before })
	ctx, log := captureLogs(t, 0)
	e, err := Start(ctx, EmbeddedConfig{DataDir: newDir(t)})
	require.NoError(t, err)
	closeBackend(t, e)
	if want := "Consistent lists are read from etcd, not from the watch cache"; !strings.Contains(log.Errors(), want) {
		t.Errorf("got\n%swant\n%s", log, want)
	}
}

type unsupported struct{ feature.FeatureSupportChecker }

func (unsupported) Supports(storage.Feature) bool { return false }
