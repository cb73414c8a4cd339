// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package changes

import (
	"context"
	"strconv"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/utils/ptr"
)

// span is the revisions after from, up to and including to. A revision of 0 is unknown.
type span struct{ from, to uint64 }

func (s span) known() bool { return s.from != 0 && s.to != 0 }

func (s span) contains(other span) bool {
	return s.known() && other.known() && s.from <= other.from && other.to <= s.to
}

// revision returns 0 for a resourceVersion that names no revision.
func revision(version string) uint64 {
	parsed, err := strconv.ParseUint(version, 10, 64)
	if err != nil {
		return 0
	}
	return parsed
}

// store is the storage below one watch cache, which has one watch at a time.
type store struct {
	storage.Interface
	prefix string
	latest atomic.Pointer[trackedWatch]
}

// quiet returns the latest span without a write.
func (s *store) quiet() span {
	w := s.latest.Load()
	if w == nil {
		return span{}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.quiet
}

// Watch implements storage.Interface.
func (s *store) Watch(ctx context.Context, key string, opts storage.ListOptions) (watch.Interface, error) {
	inner, err := s.Interface.Watch(ctx, key, opts)
	if err != nil || !opts.ProgressNotify { // only the watch cache sets ProgressNotify, and it selects all objects
		return inner, err
	}
	events := make(chan watch.Event)
	w := &trackedWatch{ProxyWatcher: watch.NewProxyWatcher(events), inner: inner}
	if !ptr.Deref(opts.SendInitialEvents, false) {
		start := revision(opts.ResourceVersion)
		w.quiet = span{start, start}
	}
	s.latest.Store(w)
	go w.forward(events)
	return w, nil
}

type trackedWatch struct {
	*watch.ProxyWatcher
	inner watch.Interface

	mu    sync.Mutex
	quiet span
}

// Stop implements watch.Interface.
func (w *trackedWatch) Stop() {
	w.ProxyWatcher.Stop()
	w.inner.Stop()
}

func (w *trackedWatch) forward(events chan<- watch.Event) {
	defer close(events)
	defer w.observe(watch.Event{Type: watch.Error}) // nobody should wait for the progress of a watch that has ended
	for event := range w.inner.ResultChan() {
		w.observe(event)
		select {
		case events <- event:
		case <-w.StopChan():
			return
		}
	}
}

func (w *trackedWatch) observe(event watch.Event) {
	var at uint64
	if object, err := meta.Accessor(event.Object); err == nil {
		at = revision(object.GetResourceVersion())
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	switch bookmark := event.Type == watch.Bookmark; {
	case bookmark && w.quiet.known():
		w.quiet.to = max(w.quiet.to, at)
	case bookmark || w.quiet.known(): // initial events are not in the order of their revisions, so only a bookmark begins a span
		w.quiet = span{at, at}
	}
}
