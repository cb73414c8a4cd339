// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package changes_test

import (
	"context"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/etcd/changes"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type fakeStorage struct {
	storage.Interface
	events *watch.FakeWatcher
}

func (s fakeStorage) Watch(context.Context, string, storage.ListOptions) (watch.Interface, error) {
	return s.events, nil
}

func (fakeStorage) RequestWatchProgress(context.Context) error { return nil }

func things() schema.GroupResource { return schema.GroupResource{Resource: "things"} }

func at(eventType watch.EventType, version string) watch.Event {
	return watch.Event{Type: eventType, Object: &metav1.PartialObjectMetadata{ResourceVersion: version}}
}

// follow opens a watch that receives the events, and returns etcd's end and the cache's end of it.
func follow(t *testing.T, tracker *changes.Tracker, options storage.ListOptions, events ...watch.Event) (*watch.FakeWatcher, watch.Interface) {
	t.Helper()
	inner := watch.NewFakeWithChanSize(1, false)
	tracked, forget := tracker.Track(things(), "/things", fakeStorage{events: inner})
	t.Cleanup(forget)
	w, err := tracked.Watch(t.Context(), "/things", options)
	require.NoError(t, err)
	t.Cleanup(w.Stop)
	for _, event := range events {
		inner.Action(event.Type, event.Object)
		if got := <-w.ResultChan(); got != event {
			t.Fatalf("the cache got %v, want %v", got, event)
		}
	}
	return inner, w
}

func TestUnchanged(t *testing.T) {
	t.Parallel()
	resumed := storage.ListOptions{ProgressNotify: true, ResourceVersion: "5"}
	initial := storage.ListOptions{ProgressNotify: true, ResourceVersion: "5", SendInitialEvents: new(true)}
	failure := watch.Event{Type: watch.Error, Object: &metav1.Status{}}
	for name, test := range map[string]struct {
		options storage.ListOptions
		events  []watch.Event
		want    bool // for the revisions after 10, up to 20
	}{
		"no progress yet":               {resumed, nil, false},
		"too little progress":           {resumed, []watch.Event{at(watch.Bookmark, "19")}, false},
		"no write":                      {resumed, []watch.Event{at(watch.Bookmark, "20")}, true},
		"a write that was seen":         {resumed, []watch.Event{at(watch.Added, "10"), at(watch.Bookmark, "20")}, true},
		"a creation":                    {resumed, []watch.Event{at(watch.Added, "11"), at(watch.Bookmark, "20")}, false},
		"an update":                     {resumed, []watch.Event{at(watch.Modified, "20"), at(watch.Bookmark, "21")}, false},
		"a deletion":                    {resumed, []watch.Event{at(watch.Deleted, "11"), at(watch.Bookmark, "20")}, false},
		"an error":                      {resumed, []watch.Event{failure, at(watch.Bookmark, "20")}, false},
		"a watch that starts later":     {storage.ListOptions{ProgressNotify: true, ResourceVersion: "11"}, []watch.Event{at(watch.Bookmark, "20")}, false},
		"a client's watch":              {storage.ListOptions{ResourceVersion: "5"}, []watch.Event{at(watch.Bookmark, "20")}, false},
		"initial events out of order":   {initial, []watch.Event{at(watch.Added, "15"), at(watch.Added, "7"), at(watch.Bookmark, "20")}, false},
		"progress after initial events": {initial, []watch.Event{at(watch.Added, "7"), at(watch.Bookmark, "10"), at(watch.Bookmark, "20")}, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var tracker changes.Tracker
			follow(t, &tracker, test.options, test.events...)
			if got := tracker.Unchanged(things(), "10", "20"); got != test.want {
				t.Errorf("got %t, want %t", got, test.want)
			}
			if tracker.Unchanged(things(), "10", "") || tracker.Unchanged(things(), "", "20") || tracker.Unchanged(schema.GroupResource{}, "10", "20") {
				t.Error("an unknown version or resource counts as unchanged")
			}
		})
	}
}

func TestOtherKeysDoNotVouchForAResource(t *testing.T) {
	t.Parallel()
	var tracker changes.Tracker
	follow(t, &tracker, storage.ListOptions{ProgressNotify: true, ResourceVersion: "5"}, at(watch.Bookmark, "20"))
	_, forget := tracker.Track(things(), "/other", fakeStorage{})
	if tracker.Unchanged(things(), "10", "20") {
		t.Error("the resource counts as unchanged, although only some of its keys are watched")
	}
	forget()
	if !tracker.Unchanged(things(), "10", "20") {
		t.Error("a forgotten store still counts")
	}
}

func TestEndedWatchIsNotAwaited(t *testing.T) {
	t.Parallel()
	var tracker changes.Tracker
	inner, w := follow(t, &tracker, storage.ListOptions{ProgressNotify: true, ResourceVersion: "5"})
	if !tracker.RequestProgress(t.Context(), things()) {
		t.Error("no progress was requested for an open watch")
	}
	inner.Stop()
	if _, open := <-w.ResultChan(); open || tracker.RequestProgress(t.Context(), things()) {
		t.Errorf("the watch is open: %t; want it closed, and no request for progress", open)
	}
}
