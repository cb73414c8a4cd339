// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
	utilflowcontrol "k8s.io/apiserver/pkg/util/flowcontrol"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/kube/document"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/memory"
	"github.com/pinnace-io/pinnace/pkg/registry/metadataview"
)

// bookmarkPeriod is the least time between the bookmarks for changes that a watch does not select.
const bookmarkPeriod = 10 * time.Second

// Watch implements storage.Interface.
func (a *adapter[Item, T]) Watch(ctx context.Context, key string, opts storage.ListOptions) (watch.Interface, error) {
	q := a.query(key, opts.Predicate)
	if !(Key{q.Namespace, q.Name}).isText() {
		return nil, apierrors.NewBadRequest("a name or namespace must be UTF-8 without NUL characters")
	}
	current, err := a.revision(ctx, opts.ResourceVersion)
	if err != nil {
		return nil, err
	}
	q.Revision, _ = parseRevision(opts.ResourceVersion) // revision has checked it
	initial := ptr.Deref(opts.SendInitialEvents, q.Revision == 0)
	if initial || q.Revision == 0 {
		q.Revision = current
	}
	w := &storeWatch[Item, T]{adapter: a, query: q, opts: opts, sent: q.Revision, result: make(chan watch.Event)}
	var hasView bool
	if w.selection, hasView = requestctx.From[requestctx.Selection](ctx); !hasView {
		w.selection = selectionOf(opts.Predicate)
	}
	w.selection = withCreationFilter(ctx, w.selection, func() {})
	w.reserve = a.memory.WatchReservation(ctx)
	ctx, w.stop = context.WithCancel(ctx)
	go w.run(ctx, initial)
	return w, nil
}

// storeWatch turns the changes of a Store into the events of one watch.
type storeWatch[Item any, T Pointer[Item]] struct {
	*adapter[Item, T]
	query     Query
	opts      storage.ListOptions
	selection requestctx.Selection
	// sent is the revision of the last change, and bookmarked the time of the last bookmark.
	sent       int64
	bookmarked time.Time
	result     chan watch.Event
	stop       context.CancelFunc
	// The reservation covers storeBytes, for the change or the batch that the store has returned, and encodedBytes.
	reserve                  func(bytes int64) error
	storeBytes, encodedBytes int64
}

// ResultChan implements watch.Interface.
func (w *storeWatch[Item, T]) ResultChan() <-chan watch.Event { return w.result }

// Stop implements watch.Interface.
func (w *storeWatch[Item, T]) Stop() { w.stop() }

// AppliesSelection implements requestctx.SelectedWatch.
func (*storeWatch[Item, T]) AppliesSelection() {}

func (w *storeWatch[Item, T]) run(ctx context.Context, initial bool) {
	defer close(w.result)
	defer w.stop()
	defer w.reserve(0) //nolint:errcheck // only an increase can fail
	_, err := call(ctx, func() (T, error) {
		defer utilflowcontrol.WatchInitialized(ctx)
		if initial {
			if err := w.sendInitial(ctx); err != nil {
				return nil, err
			}
			w.releaseStoreBytes()
		}
		utilflowcontrol.WatchInitialized(ctx)
		// A change can move an object out of a selector, so the store must not apply any.
		q := w.query
		q.Labels, q.Fields = labels.Everything(), fields.Everything()
		return nil, w.store.Watch(ctx, q, func(change Change[Item]) error { return w.holdChange(ctx, change) })
	})
	w.releaseStoreBytes()
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok && ctx.Err() == nil {
		_ = w.deliver(ctx, watch.Error, &status.ErrStatus) // fails only if the client has left
	}
}

func (w *storeWatch[Item, T]) releaseStoreBytes() {
	w.storeBytes = 0
	_ = w.reserve(w.encodedBytes) // only an increase can fail
}

// holdChange counts a change against the memory budget while it waits for the client.
func (w *storeWatch[Item, T]) holdChange(ctx context.Context, change Change[Item]) error {
	defer w.releaseStoreBytes()
	for _, state := range []T{change.Old, change.New} {
		if state != nil {
			w.storeBytes += memory.SizeOf(state)
		}
	}
	return w.sendChange(ctx, change)
}

// send reserves the memory for an event, and delivers it.
func (w *storeWatch[Item, T]) send(ctx context.Context, eventType watch.EventType, obj runtime.Object) error {
	size := memory.SizeOf(obj)
	if metadataview.In(ctx) {
		size = memory.SizeOf(document.ObjectMeta(obj))
	}
	if err := w.reserve(w.storeBytes + max(w.encodedBytes, encodedCopies*size)); err != nil {
		return err
	}
	w.encodedBytes = encodedCopies * size
	return w.deliver(ctx, eventType, obj)
}

func (w *storeWatch[Item, T]) deliver(ctx context.Context, eventType watch.EventType, obj runtime.Object) error {
	select {
	case w.result <- watch.Event{Type: eventType, Object: obj}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (w *storeWatch[Item, T]) sendInitial(ctx context.Context) error {
	for obj, err := range w.scan(ctx, w.query, 0, &w.storeBytes) {
		if err != nil {
			return err
		}
		seen, selected, err := w.selection(obj)
		if err == nil && selected {
			err = w.send(ctx, watch.Added, seen)
		}
		if err != nil {
			return err
		}
	}
	if w.opts.SendInitialEvents == nil || !w.opts.Predicate.AllowWatchBookmarks {
		return nil
	}
	end := w.bookmark()
	if err := storage.AnnotateInitialEventsEndBookmark(end); err != nil {
		return err
	}
	return w.send(ctx, watch.Bookmark, end)
}

func (w *storeWatch[Item, T]) bookmark() Object {
	obj := w.newHub()
	obj.SetResourceVersion(strconv.FormatInt(w.sent, 10))
	return obj
}

// selected returns a state of an object as the client gets it, or nil if the watch does not select it.
func (w *storeWatch[Item, T]) selected(obj T) (Object, error) {
	q := w.query
	if obj == nil || (q.Namespace != "" && obj.GetNamespace() != q.Namespace) || (q.Name != "" && obj.GetName() != q.Name) {
		return nil, nil
	}
	hub, err := w.copyToHub(obj)
	if err != nil {
		return nil, err
	}
	seen, selected, err := w.selection(hub)
	if err != nil || !selected {
		return nil, err
	}
	return seen.(Object), nil
}

func (w *storeWatch[Item, T]) sendChange(ctx context.Context, change Change[Item]) error {
	progress := change.Old == nil && change.New == nil
	if change.Revision <= w.sent {
		if progress || (w.sent == w.query.Revision && change.Revision > 0) { // the client already has it
			return ctx.Err()
		}
		return fmt.Errorf("the store sent revision %d after %d; each change needs a higher one", change.Revision, w.sent)
	}
	w.sent = change.Revision
	version := strconv.FormatInt(change.Revision, 10)
	if change.New != nil && T(change.New).GetResourceVersion() != version {
		return fmt.Errorf("the store sent the change %s with an object that has another resourceVersion", version)
	}
	before, err := w.selected(change.Old)
	if err != nil {
		return err
	}
	after, err := w.selected(change.New)
	switch {
	case err != nil:
		return err
	case before != nil && after != nil:
		return w.send(ctx, watch.Modified, after)
	case after != nil:
		return w.send(ctx, watch.Added, after)
	case before != nil:
		before.SetResourceVersion(version)
		return w.send(ctx, watch.Deleted, before)
	case w.opts.Predicate.AllowWatchBookmarks && time.Since(w.bookmarked) >= bookmarkPeriod:
		w.bookmarked = time.Now()
		return w.send(ctx, watch.Bookmark, w.bookmark())
	}
	return ctx.Err()
}
