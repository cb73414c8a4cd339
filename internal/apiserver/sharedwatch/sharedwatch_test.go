// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package sharedwatch

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/watch"
	examplev1 "k8s.io/apiserver/pkg/apis/example/v1"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/util/flowcontrol"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// fakeStorage is a storage.Interface that implements only Watch.
type fakeStorage struct {
	storage.Interface
	lock sync.Mutex
	// startedWatches records every watch. If the field named "first" is set, every watch starts with that event.
	startedWatches []*watch.RaceFreeFakeWatcher
	first          *watch.Event
}

func (s *fakeStorage) Watch(context.Context, string, storage.ListOptions) (watch.Interface, error) {
	s.lock.Lock()
	defer s.lock.Unlock()
	w := watch.NewRaceFreeFake()
	if s.first != nil {
		w.Action(s.first.Type, s.first.Object)
	}
	s.startedWatches = append(s.startedWatches, w)
	return w, nil
}

func (s *fakeStorage) watches() []*watch.RaceFreeFakeWatcher {
	s.lock.Lock()
	defer s.lock.Unlock()
	return slices.Clone(s.startedWatches)
}

func newStorage(s *fakeStorage) *Storage {
	return NewStorage(s, schema.GroupResource{Resource: "pods"}, func() runtime.Object { return &examplev1.Pod{} })
}

func newFormat(t testing.TB) *Format {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, examplev1.AddToScheme(scheme))
	metav1.AddToGroupVersion(scheme, examplev1.SchemeGroupVersion)
	codecs := serializer.NewCodecFactory(scheme).WithoutConversion()
	info, ok := runtime.SerializerInfoForMediaType(codecs.SupportedMediaTypes(), runtime.ContentTypeJSON)
	if !ok {
		t.Fatal("there's no JSON")
	}
	return NewFormat(codecs, info, examplev1.SchemeGroupVersion)
}

func pod(version int) *examplev1.Pod {
	return &examplev1.Pod{Name: "p", ResourceVersion: strconv.Itoa(version), CreationTimestamp: metav1.Unix(int64(version), 0)}
}

type watchParams struct {
	namespace, name, key, labels string
	after                        int
	bookmarks                    bool
	timeout                      time.Duration
}

func (a watchParams) options() storage.ListOptions {
	selector, _ := labels.Parse(a.labels)
	return storage.ListOptions{
		ResourceVersion: strconv.Itoa(a.after), Recursive: true,
		Predicate: storage.SelectionPredicate{Label: selector, Field: fields.Everything(), AllowWatchBookmarks: a.bookmarks},
	}
}

// startWatch starts a watch that ends with the test, and reports whether it is shared.
func startWatch(t *testing.T, s *Storage, format *Format, a watchParams) (r *Request, shared bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), max(a.timeout, time.Minute))
	t.Cleanup(cancel)
	ctx = request.WithRequestInfo(request.WithNamespace(ctx, a.namespace), &request.RequestInfo{Name: a.name})
	r = NewRequest(schema.GroupVersionResource{Version: "v1", Resource: "pods"})
	t.Cleanup(r.Close)
	w, err := s.Watch(r.With(ctx, format), a.key, a.options())
	require.NoError(t, err)
	t.Cleanup(w.Stop)
	return r, r.subscriber != nil
}

func TestSharingConditions(t *testing.T) {
	first := watchParams{namespace: "ns", key: "/pods/ns", labels: "a=b", after: 7}
	for name, test := range map[string]struct {
		change func(*watchParams)
		want   bool
	}{
		"the same":                      {func(*watchParams) {}, true},
		"from a later resource version": {func(a *watchParams) { a.after = 9 }, true},
		"with bookmarks":                {func(a *watchParams) { a.bookmarks = true }, true},
		"with initial events":           {func(a *watchParams) { a.after = 0 }, false},
		"of another key":                {func(a *watchParams) { a.key = "/pods" }, false},
		"of another selector":           {func(a *watchParams) { a.labels = "a=c" }, false},
		"of one object":                 {func(a *watchParams) { a.name = "x" }, false},
		"of another namespace":          {func(a *watchParams) { a.namespace = "" }, false},
	} {
		t.Run(name, func(t *testing.T) {
			s, format := newStorage(&fakeStorage{}), newFormat(t)
			if _, shared := startWatch(t, s, format, first); shared {
				t.Fatal("the first watch is shared, want it unshared")
			}
			second := first
			test.change(&second)
			if _, shared := startWatch(t, s, format, second); shared != test.want {
				t.Errorf("shared: %v, want %v", shared, test.want)
			}
			if _, shared := startWatch(t, s, nil, second); shared {
				t.Error("a watch with a nil Format is shared, want it unshared")
			}
		})
	}
}

// An error such as "too old resource version" must not reach requests with a newer resource version.
func TestErrorsAreNotShared(t *testing.T) {
	from := &fakeStorage{first: &watch.Event{Type: watch.Error, Object: &metav1.Status{Code: http.StatusGone}}}
	s, format := newStorage(from), newFormat(t)
	for n := range 3 {
		if _, shared := startWatch(t, s, format, watchParams{after: 7}); shared {
			t.Errorf("watch %d is shared although it starts with an error", n)
		}
	}
}

func TestLastSubscriberStopsWatch(t *testing.T) {
	from := &fakeStorage{}
	s, format := newStorage(from), newFormat(t)
	startWatch(t, s, format, watchParams{after: 7})
	second, _ := startWatch(t, s, format, watchParams{after: 7})
	third, _ := startWatch(t, s, format, watchParams{after: 7})
	shared := from.watches()[1]
	second.Close()
	if shared.IsStopped() {
		t.Fatal("the storage watch stopped although it still has a subscriber")
	}
	third.Close()
	third.Close() // Close is idempotent
	if !shared.IsStopped() {
		t.Error("the watch is still open without subscribers")
	}
	if _, shares := startWatch(t, s, format, watchParams{after: 7}); !shares || len(from.watches()) != 3 {
		t.Errorf("new request: shared = %v, storage watches started = %d; want true and 3", shares, len(from.watches()))
	}
}

// filter is a rest.Watcher that hides all events.
type filter struct{ storage *Storage }

func (f filter) Watch(ctx context.Context, _ *metainternalversion.ListOptions) (watch.Interface, error) {
	w, err := f.storage.Watch(ctx, "", watchParams{after: 7}.options())
	return watch.Filter(w, func(e watch.Event) (watch.Event, bool) { return e, false }), err
}

// Priority and Fairness counts a watch as an executing request until it signals initialization.
func TestWatchSignalsInitialization(t *testing.T) {
	s, format := newStorage(&fakeStorage{}), newFormat(t)
	startWatch(t, s, format, watchParams{after: 7})
	r := NewRequest(schema.GroupVersionResource{})
	defer r.Close()
	begun := flowcontrol.NewInitializationSignal()
	ctx, cancel := context.WithTimeout(flowcontrol.WithInitializationSignal(r.With(t.Context(), format), begun), time.Minute)
	defer cancel()
	if _, err := s.Watch(ctx, "", watchParams{after: 7}.options()); err != nil || r.subscriber == nil {
		t.Fatalf("the second watch isn't shared: %v", err)
	}
	begun.Wait()
}

func TestFiltersAreNotBypassed(t *testing.T) {
	s, format := newStorage(&fakeStorage{}), newFormat(t)
	startWatch(t, s, format, watchParams{after: 7})
	r := NewRequest(schema.GroupVersionResource{})
	defer r.Close()
	ctx, cancel := context.WithTimeout(r.With(t.Context(), format), time.Minute)
	defer cancel()
	w, err := Watcher(filter{s}).Watch(ctx, nil)
	require.NoError(t, err)
	defer w.Stop()
	if r.subscriber != nil {
		t.Error("the watch is shared, which bypasses the filter")
	}
}

// shutdown is a server shutdown signal that fires when the channel is closed.
type shutdown chan struct{}

func (s shutdown) ShuttingDown() <-chan struct{} { return s }

// testServer serves shared watches. upstream is the storage watch that they share.
type testServer struct {
	*httptest.Server
	group    *group
	upstream *watch.RaceFreeFakeWatcher
	shutdown shutdown
	// started counts the requests that have opened a watch.
	started *atomic.Int32
	// holder is a subscriber that keeps the group open. It does not prevent the group from dropping events.
	holder *Request
}

// serve starts a server whose shared watch begins at resource version 1 and stays open until the test ends.
func serve(t *testing.T) *testServer {
	t.Helper()
	from, format := &fakeStorage{}, newFormat(t)
	s, stop, started := newStorage(from), make(shutdown), &atomic.Int32{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		after, _ := strconv.Atoi(query.Get("after"))
		timeout, _ := time.ParseDuration(query.Get("timeout"))
		ctx, cancel := context.WithTimeout(r.Context(), timeout)
		defer cancel()
		if query.Has("hideOdd") {
			ctx = requestctx.With(ctx, &requestctx.CreationFilter{Hides: func(created time.Time) (bool, error) { return created.Unix()%2 == 1, nil }})
		}
		shared := NewRequest(schema.GroupVersionResource{Resource: "pods"})
		defer shared.Close()
		got, err := s.Watch(shared.With(ctx, format), "", watchParams{after: after, bookmarks: query.Has("bookmarks")}.options())
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		defer got.Stop()
		started.Add(1)
		if shared.subscriber == nil {
			http.Error(w, "", http.StatusNotFound)
			return
		}
		for range got.ResultChan() {
			t.Error("the placeholder watch delivered an event")
		}
		shared.Serve(w, r)
	}))
	t.Cleanup(server.Close)
	startWatch(t, s, format, watchParams{after: 1})
	r := NewRequest(schema.GroupVersionResource{})
	t.Cleanup(r.Close)
	ctx, cancel := context.WithTimeout(request.WithServerShutdownSignal(r.With(t.Context(), format), stop), time.Minute)
	t.Cleanup(cancel)
	if _, err := s.Watch(ctx, "", watchParams{after: 1}.options()); err != nil || r.subscriber == nil {
		t.Fatalf("the second watch isn't shared: %v", err)
	}
	r.subscriber.next.Store(math.MaxInt64)
	return &testServer{server, r.subscriber.group, from.watches()[1], stop, started, r}
}

// send emits an event and waits until the group has buffered it.
func (s *testServer) send(kind watch.EventType, version int) {
	s.upstream.Action(kind, pod(version))
	for {
		s.group.lock.RLock()
		last := s.group.version
		s.group.lock.RUnlock()
		if last >= uint64(version) {
			return
		}
		time.Sleep(10 * time.Microsecond)
	}
}

// received runs a watch to its end and returns its events, in the form "ADDED 7".
func received(t *testing.T, server *testServer, query string) []string {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL+"?"+query, nil)
	if err != nil {
		t.Error(err)
		return nil
	}
	response, err := server.Client().Do(r)
	if err != nil {
		t.Error(err)
		return nil
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return []string{response.Status}
	}
	var got []string
	lines := bufio.NewScanner(response.Body)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		var event struct {
			Type   string
			Object metav1.PartialObjectMetadata
		}
		if err := json.Unmarshal(lines.Bytes(), &event); err != nil {
			t.Error(err)
		}
		got = append(got, event.Type+" "+event.Object.ResourceVersion)
	}
	return got
}

func TestServedEvents(t *testing.T) {
	server := serve(t)
	for version := range 4 {
		server.send(watch.Modified, 10+version)
	}
	server.send(watch.Bookmark, 20)
	server.send(watch.Deleted, 30)
	for query, want := range map[string][]string{
		"after=1&timeout=3s":              {"MODIFIED 10", "MODIFIED 11", "MODIFIED 12", "MODIFIED 13", "DELETED 30"},
		"after=1&timeout=3s&hideOdd":      {"MODIFIED 10", "MODIFIED 12", "DELETED 30"},
		"after=12&timeout=3s":             {"MODIFIED 13", "DELETED 30"},
		"after=12&timeout=2s&bookmarks":   {"MODIFIED 13", "DELETED 30"}, // old bookmarks are not replayed
		"after=20&timeout=5s&bookmarks":   {"DELETED 30", "BOOKMARK 30"}, // the bookmark is sent 2s before the deadline
		"after=30&timeout=2.1s&bookmarks": nil,
		"after=99&timeout=200ms":          nil,
	} {
		t.Run(query, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(want, received(t, server, query)); diff != "" {
				t.Errorf("events (-want +got):\n%s", diff)
			}
		})
	}
}

// A subscriber gets each event exactly once, whenever it joins.
func TestNothingIsMissed(t *testing.T) {
	const last = 3000
	server := serve(t)
	var watching sync.WaitGroup
	var joined atomic.Int32
	for version := 2; version <= last; version++ {
		kind := watch.Added
		if version%10 == 0 {
			kind = watch.Bookmark
		}
		server.send(kind, version)
		if version%50 != 0 {
			continue
		}
		// Each watch starts while the next 50 events are sent. Wait for it, so that it cannot fall further behind on a busy machine.
		require.Until(t, "the previous watch to start", func() bool { return int(server.started.Load()) >= version/50-1 })
		after := version - version%historyEvents/2
		watching.Go(func() {
			got := received(t, server, fmt.Sprintf("bookmarks&timeout=1m&after=%d", after))
			if slices.Equal(got, []string{"404 Not Found"}) {
				return // the group dropped the requested events before this subscriber joined
			}
			joined.Add(1)
			seen := after
			for _, event := range got {
				kind, text, _ := strings.Cut(event, " ")
				version, _ := strconv.Atoi(text)
				// Every tenth version is a bookmark. Bookmarks that were sent before the subscriber joined are skipped.
				if next := seen + 1; (version != next && (next%10 != 0 || version != next+1)) || (kind == "BOOKMARK") != (version%10 == 0) {
					t.Errorf("watch from version %d: got %s, want the event that follows version %d", after, event, seen)
				}
				seen = version
			}
			if seen < last-1 {
				t.Errorf("watch from version %d: last version = %d, want %d", after, seen, last)
			}
		})
	}
	require.Until(t, "all watches to start", func() bool { return server.started.Load() >= last/50 })
	server.upstream.Stop()
	watching.Wait()
	if got := joined.Load(); got < last/50/2 {
		t.Errorf("only %d watches joined the group, want at least half of them", got)
	}
}

// The final bookmark has the resource version of the last event that was sent, even if newer ones exist.
func TestTheLastBookmark(t *testing.T) {
	server := serve(t)
	var watching sync.WaitGroup
	for n := range 20 {
		watching.Go(func() {
			bookmarks, seen := 0, 1
			timeout := finalBookmarkLead + time.Duration(n+200)*10*time.Millisecond
			for _, event := range received(t, server, fmt.Sprint("bookmarks&after=1&timeout=", timeout)) {
				if event == fmt.Sprint("BOOKMARK ", seen) {
					bookmarks++
					continue
				}
				seen++
				if event != fmt.Sprint("ADDED ", seen) {
					t.Errorf("got %s, want the event that follows version %d", event, seen-1)
				}
			}
			if bookmarks != 1 {
				t.Errorf("got %d bookmarks for the latest event, want 1", bookmarks)
			}
		})
	}
	require.Until(t, "all watches to start", func() bool { return server.started.Load() >= 20 })
	for version := range 3000 {
		server.send(watch.Added, 2+version)
		time.Sleep(time.Millisecond)
	}
	watching.Wait()
}

func (s *testServer) waitForHistory(t *testing.T, want int) {
	t.Helper()
	require.Poll(t, func() string {
		s.group.lock.RLock()
		defer s.group.lock.RUnlock()
		return cmp.Diff(want, len(s.group.events))
	})
}

func TestResourceVersionOlderThanHistory(t *testing.T) {
	server := serve(t)
	for version := range 3 * historyEvents {
		server.send(watch.Added, 2+version)
	}
	server.waitForHistory(t, historyEvents)
	for query, want := range map[string]int{"after=1": 1, fmt.Sprint("after=", 2*historyEvents): 1, fmt.Sprint("after=", 2*historyEvents+1): historyEvents} {
		if got := received(t, server, query+"&timeout=3s"); len(got) != want {
			t.Errorf("%s: got %d events, %.3q, want %d", query, len(got), got, want)
		}
	}
}

func TestSlowSubscriberIsTerminated(t *testing.T) {
	group := &group{storage: newStorage(&fakeStorage{}), upstream: watch.NewRaceFreeFake(), eventsAdded: make(chan struct{}, 1), eventsConsumed: make(chan struct{}, 1)}
	group.startOnce.Do(func() {}) // keep join from starting collect
	slow := group.join(nil, 1, time.Now().Add(time.Minute), false)
	group.join(nil, 1, time.Now().Add(time.Minute), false).next.Store(maxLagEvents + 1)
	event := watch.Event{Type: watch.Added, Object: pod(2)}
	for range maxLagEvents {
		group.add(event)
	}
	group.trim(true)
	if len(group.events) != maxLagEvents {
		t.Errorf("%d events are buffered for a slow subscriber, want %d", len(group.events), maxLagEvents)
	}
	group.add(event)
	group.trim(true)
	if len(group.events) != maxLagEvents {
		t.Errorf("%d events are buffered for a slow subscriber, want %d", len(group.events), maxLagEvents)
	}
	if _, ok := group.take(slow); ok {
		t.Error("a subscriber that missed events was not terminated")
	}
	group.trim(true)
	if len(group.events) != historyEvents {
		t.Errorf("%d events are buffered after the termination, want %d", len(group.events), historyEvents)
	}
}

// A watch may start by replaying the watch cache's whole history, which arrives faster than it can be sent.
func TestLongHistory(t *testing.T) {
	const last = 20_000
	server := serve(t)
	history := make(chan []string)
	go func() { history <- received(t, server, "after=1&timeout=1m") }()
	require.Until(t, "the watch to start", func() bool { return server.started.Load() > 0 })
	server.holder.Close()
	// The group stops reading while it is backlogged, so wait for space in the storage watch's channel.
	for version := 2; version <= last; version++ {
		for len(server.upstream.ResultChan()) == cap(server.upstream.ResultChan()) {
			time.Sleep(10 * time.Microsecond)
		}
		server.upstream.Add(pod(version))
	}
	server.upstream.Stop()
	got := <-history
	if len(got) != last-1 || got[last-2] != fmt.Sprint("ADDED ", last) {
		t.Errorf("received %d events, want %d", len(got), last-1)
	}
}

func TestLargeEventsAreNotKept(t *testing.T) {
	server := serve(t)
	slow := server.group.join(server.group.subscribers[0].format, 1, time.Now().Add(time.Minute), false)
	for version := range 40 {
		large := pod(2 + version)
		large.Annotations = map[string]string{"a": strings.Repeat("x", maxLagBytes/32)}
		server.upstream.Add(large)
	}
	// Wait until the large events are encoded. The dispatch goroutine encodes only small batches, so sending more events now
	// could make it skip the encoding.
	for full := false; !full; time.Sleep(time.Millisecond) {
		server.group.lock.RLock()
		full = server.group.first > 0 || server.group.bytes.Load() > maxLagBytes
		server.group.lock.RUnlock()
	}
	// The slow subscriber is terminated when another event arrives after the large ones were encoded.
	for version := 50; ; version++ {
		server.send(watch.Added, version)
		if _, ok := server.group.take(slow); !ok {
			return
		}
		if version == 5000 {
			t.Fatalf("%d bytes are buffered for a slow subscriber", server.group.bytes.Load())
		}
		slow.next.Store(0) // simulate a stalled subscriber
		time.Sleep(time.Millisecond)
	}
}

// A burst of large events does not terminate a subscriber that keeps reading.
func TestLargeEventsAreWaitedFor(t *testing.T) {
	server := serve(t)
	got := make(chan []string)
	go func() { got <- received(t, server, "after=1&timeout=1m") }()
	require.Until(t, "the watch to start", func() bool { return server.started.Load() > 0 })
	server.holder.Close()
	const last = 100
	for version := 2; version <= last; version++ {
		large := pod(version)
		large.Annotations = map[string]string{"a": strings.Repeat("x", maxPendingBytes/40)}
		server.upstream.Add(large)
	}
	server.upstream.Stop()
	if got := <-got; len(got) != last-1 {
		t.Errorf("got %d events, want %d", len(got), last-1)
	}
}

func TestTermination(t *testing.T) {
	for name, end := range map[string]func(*testServer){
		"of the watch":  func(s *testServer) { s.upstream.Stop() },
		"of the server": func(s *testServer) { close(s.shutdown) },
	} {
		t.Run(name, func(t *testing.T) {
			server := serve(t)
			ended := make(chan []string)
			go func() { ended <- received(t, server, "after=1&timeout=1m") }()
			require.Until(t, "the watch to start", func() bool { return server.started.Load() > 0 })
			end(server)
			if got := <-ended; got != nil {
				t.Errorf("got %q", got)
			}
		})
	}
}
