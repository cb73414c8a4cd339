// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/process/sleep"
)

// A native DaemonSet is gone when its deletion returns, and tools create the next one at once. A source stays until the controller
// has deleted its copy, so the response to its deletion waits for that.

const (
	minPollInterval = 2 * time.Millisecond
	maxPollInterval = 100 * time.Millisecond
	// failoverTime is how long another replica takes to lead after this one has released the Lease.
	failoverTime = 3 * time.Second
)

// deletion is a stored source that only the controller keeps from being gone.
type deletion struct {
	store storage.Interface
	key   string
	name  string
	uid   types.UID
	// version is the source's when it was stored. The watch cache responds once it has that version.
	version string
}

// awaitsOnlyController reports whether a source is terminating, and a native DaemonSet in its place would be gone.
func awaitsOnlyController(source *appsv1.DaemonSet) bool {
	return source.DeletionTimestamp != nil && slices.Equal(source.Finalizers, []string{finalizer})
}

// noteWrite makes the response wait for a source that has been stored, if the preview has asked for that.
func (s *requestState) noteWrite(store storage.Interface, key string, stored *appsv1.DaemonSet) {
	if _, awaited := s.awaited.Load(stored.Name); !awaited || !awaitsOnlyController(stored) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deletions = append(s.deletions, deletion{store: store, key: key, name: stored.Name, uid: stored.UID, version: stored.ResourceVersion})
}

// awaitDeletions warns about the sources that are not gone in time. Once shutdown is closed, it waits for at most afterShutdown.
func (s *requestState) awaitDeletions(ctx context.Context, shutdown <-chan struct{}, afterShutdown time.Duration) {
	s.mu.Lock()
	left := slices.Clone(s.deletions)
	s.mu.Unlock()
	if len(left) == 0 {
		return
	}
	waiting, cancel := s.withLimit(ctx, newWaitLimit(ctx, shortDeletionWait))
	defer cancel()
	go func() {
		select {
		case <-waiting.Done():
		case <-shutdown:
			sleep.For(waiting, afterShutdown)
			cancel()
		}
	}()
	for began := time.Now(); len(left) > 0 && sleep.For(waiting, min(max(time.Since(began)/4, minPollInterval), maxPollInterval)); {
		for len(left) > 0 && left[0].isComplete(waiting) {
			left = left[1:]
		}
	}
	const effect = "; until it is gone, a creation fails and an apply has no effect"
	switch {
	case len(left) == 1:
		warn(ctx, fmt.Sprintf("DaemonSet %q is still being deleted", left[0].name)+effect)
	case len(left) > 1:
		warn(ctx, fmt.Sprintf("DaemonSet %q, like up to %d others, is still being deleted", left[0].name, len(left)-1)+effect)
	}
}

func (d deletion) isComplete(ctx context.Context) bool {
	var current appsv1.DaemonSet
	err := d.store.Get(ctx, d.key, storage.GetOptions{ResourceVersion: d.version}, &current)
	return storage.IsNotFound(err) || (err == nil && current.UID != d.uid)
}

// delayedResponse calls wait before a successful response begins, so that wait can still add warnings.
type delayedResponse struct {
	http.ResponseWriter
	wait  func()
	begun sync.Once
}

// Unwrap implements responsewriter.UserProvidedDecorator.
func (w *delayedResponse) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// WriteHeader implements http.ResponseWriter.
func (w *delayedResponse) WriteHeader(code int) {
	w.begun.Do(func() {
		if code < http.StatusMultipleChoices {
			w.wait()
		}
	})
	w.ResponseWriter.WriteHeader(code)
}

// Write implements http.ResponseWriter.
func (w *delayedResponse) Write(data []byte) (int, error) {
	w.begun.Do(w.wait)
	return w.ResponseWriter.Write(data)
}
