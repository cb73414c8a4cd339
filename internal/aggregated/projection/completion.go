// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/sleep"
)

// Tools act at once on two responses, which therefore wait for the controller. After a deletion, they use the name again. After
// the creation of a source that adopts a native DaemonSet, they prune that DaemonSet, unless it is a copy by then.

// pollInterval grows with a wait, which normally ends within milliseconds.
func pollInterval(began time.Time) time.Duration {
	return min(max(time.Since(began)/4, 2*time.Millisecond), 100*time.Millisecond)
}

// storedRequest is a deletion or an adoption that is stored, and that the controller has yet to carry out.
type storedRequest struct {
	store storage.Interface
	key   string
	name  string
	uid   types.UID
	// version is the source's when it was stored. The watch cache responds once it has that version.
	version  string
	deletion bool
}

// awaitsOnlyController reports whether a source is terminating, and a native DaemonSet in its place would be gone.
func awaitsOnlyController(source *appsv1.DaemonSet) bool {
	return source.DeletionTimestamp != nil && slices.Equal(source.Finalizers, []string{finalizer})
}

// isGarbageCollector reports whether a request holds one of the few workers that collect garbage for the whole cluster. Without
// its own service account, the collector is recognized by its user agent, which any client may send to skip the wait.
func isGarbageCollector(r *http.Request) bool {
	const name = "generic-garbage-collector"
	user, found := request.UserFrom(r.Context())
	return strings.HasSuffix(r.UserAgent(), name) || (found && strings.HasSuffix(user.GetName(), name))
}

// noteWrite makes the response wait for a source that has been stored, if admission has requested that.
func (s *requestState) noteWrite(store storage.Interface, key string, stored *appsv1.DaemonSet) {
	deletion := stored.DeletionTimestamp != nil
	if _, awaited := s.awaited.Load(stored.Name); !awaited || (deletion && !awaitsOnlyController(stored)) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stored = append(s.stored, storedRequest{
		store: store, key: key, name: stored.Name, uid: stored.UID, version: stored.ResourceVersion, deletion: deletion,
	})
}

// awaitCompletion returns a timeout if the controller is not done in time. Once shutdown is closed, it waits for at most
// afterShutdown, because the last replica has no leader to wait for.
func (s *requestState) awaitCompletion(ctx context.Context, shutdown <-chan struct{}, afterShutdown time.Duration) error {
	s.mu.Lock()
	left := slices.Clone(s.stored)
	s.mu.Unlock()
	if len(left) == 0 || s.fromGarbageCollector {
		return nil
	}
	ctx, cancel := withTimeToRespond(ctx)
	defer cancel()
	go func() {
		select {
		case <-ctx.Done():
		case <-shutdown:
			sleep.For(ctx, afterShutdown)
			cancel()
		}
	}()
	for began := time.Now(); sleep.For(ctx, pollInterval(began)); {
		for left[0].isComplete(ctx) {
			if left = left[1:]; len(left) == 0 {
				return nil
			}
		}
	}
	action := "adoption"
	if left[0].deletion {
		action = "deletion"
	}
	return apierrors.NewTimeoutError(fmt.Sprintf(
		"the %s of DaemonSet %q is stored and goes on, but is not complete yet; its condition Projected says why", action, left[0].name), 0)
}

func (r storedRequest) isComplete(ctx context.Context) bool {
	var current appsv1.DaemonSet
	if err := r.store.Get(ctx, r.key, storage.GetOptions{ResourceVersion: r.version}, &current); err != nil {
		return storage.IsNotFound(err)
	}
	projected := findCondition(&current.Status, conditionProjected)
	return current.UID != r.uid || (!r.deletion && projected != nil && projected.Status == corev1.ConditionTrue)
}

// delayedResponse calls wait before a successful response begins. If wait fails, its error replaces the response.
type delayedResponse struct {
	http.ResponseWriter
	wait            func() error
	fail            func(error)
	begun, replaced bool
}

// Unwrap implements responsewriter.UserProvidedDecorator.
func (w *delayedResponse) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// WriteHeader implements http.ResponseWriter.
func (w *delayedResponse) WriteHeader(code int) {
	if w.begun {
		return
	}
	w.begun = true
	if code < http.StatusMultipleChoices {
		if err := w.wait(); err != nil {
			w.replaced = true
			w.Header().Del("Content-Encoding")
			w.fail(err)
			return
		}
	}
	w.ResponseWriter.WriteHeader(code)
}

// Write implements http.ResponseWriter.
func (w *delayedResponse) Write(data []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	if w.replaced {
		return len(data), nil
	}
	return w.ResponseWriter.Write(data)
}
