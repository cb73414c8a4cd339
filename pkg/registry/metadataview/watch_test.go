// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package metadataview

import (
	"context"
	"testing"
	"time"

	"go.uber.org/goleak"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
)

// fakeWatch counts calls to Stop. Stop leaves the channel open, because a real store closes its channel asynchronously.
type fakeWatch struct {
	events  chan watch.Event
	stopped int
}

func newFakeWatch() *fakeWatch {
	in := &fakeWatch{events: make(chan watch.Event, 2)}
	in.events <- watch.Event{Type: watch.Added, Object: &metav1.Status{}}
	in.events <- watch.Event{Type: watch.Modified, Object: &metav1.Status{}}
	return in
}

func (f *fakeWatch) ResultChan() <-chan watch.Event { return f.events }
func (f *fakeWatch) Stop()                          { f.stopped++ }

// markingView returns a view function that replaces each event's object with a marker, and then signals the given channel.
func markingView(viewed chan<- struct{}) func(watch.Event) watch.Event {
	return func(event watch.Event) watch.Event {
		viewed <- struct{}{}
		event.Object = &metav1.Status{Message: "viewed"}
		return event
	}
}

// The tests in this file are not parallel, because goleak inspects all goroutines.

func TestWatchStopsWithEventInFlight(t *testing.T) {
	before := goleak.IgnoreCurrent()
	in, viewed := newFakeWatch(), make(chan struct{}, 2)
	w := newWatch(t.Context(), in, markingView(viewed))
	<-viewed // the goroutine now holds an unread event
	w.Stop()
	w.Stop()
	if err := goleak.Find(before); err != nil {
		t.Error(err)
	}
	if in.stopped != 1 {
		t.Errorf("the incoming watch was stopped %d times, want once", in.stopped)
	}
	if event, open := <-w.ResultChan(); open {
		t.Errorf("got a %s event after Stop", event.Type)
	}
}

func TestWatchStopsWithoutAnEvent(t *testing.T) {
	before := goleak.IgnoreCurrent()
	w := newWatch(t.Context(), &fakeWatch{events: make(chan watch.Event)}, markingView(nil))
	w.Stop()
	if err := goleak.Find(before); err != nil {
		t.Error(err)
	}
}

// If k8s.io/apiserver cannot serve a watch, for example in YAML, it cancels the context without calling Stop.
func TestWatchEndsWithItsContext(t *testing.T) {
	for name, in := range map[string]*fakeWatch{"with an event in flight": newFakeWatch(), "without an event": {events: make(chan watch.Event)}} {
		before := goleak.IgnoreCurrent()
		ctx, end := context.WithCancel(t.Context())
		viewed := make(chan struct{}, 2)
		newWatch(ctx, in, markingView(viewed))
		if len(in.events) > 0 {
			<-viewed
		}
		end()
		if err := goleak.Find(before); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestWatchEndsWithItsSource(t *testing.T) {
	before := goleak.IgnoreCurrent()
	in := newFakeWatch()
	close(in.events)
	w := newWatch(t.Context(), in, markingView(make(chan struct{}, 2)))
	var got []watch.EventType
	for timeout := time.After(30 * time.Second); ; {
		select {
		case event, open := <-w.ResultChan():
			if open {
				if status := event.Object.(*metav1.Status); status.Message != "viewed" {
					t.Errorf("the view was not applied to the %s event", event.Type)
				}
				got = append(got, event.Type)
				continue
			}
		case <-timeout:
			t.Fatal("the watch is still open 30 s after the wrapped watch ended")
		}
		break
	}
	if len(got) != 2 || got[0] != watch.Added || got[1] != watch.Modified {
		t.Errorf("got events %v, want Added and Modified", got)
	}
	w.Stop() // readers also call Stop on a finished watch
	if err := goleak.Find(before); err != nil {
		t.Error(err)
	}
}
