// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"context"
	"errors"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Watch implements storage.Interface. An object that becomes visible is added, and one that becomes hidden is deleted.
func (s visibleStorage[T]) Watch(ctx context.Context, key string, opts storage.ListOptions) (watch.Interface, error) {
	if seesEverything(ctx) {
		return s.Interface.Watch(ctx, key, opts)
	}
	// An author's store has both states of each change, but cannot read the revision that previous needs.
	selection := s.selection(ctx, opts.Predicate)
	incoming, err := s.Interface.Watch(requestctx.With(ctx, selection), key, withoutSelectors(opts))
	if _, selected := incoming.(requestctx.SelectedWatch); selected || err != nil {
		return incoming, err
	}
	running, stop := context.WithCancel(ctx)
	w := &visibleWatch[T]{storage: s, predicate: opts.Predicate, known: map[types.UID]bool{}, result: make(chan watch.Event), stop: stop}
	go w.run(running, incoming)
	return w, nil
}

type visibleWatch[T strategy.Object] struct {
	storage   visibleStorage[T]
	predicate storage.SelectionPredicate
	// known says whether the client has an object. An object has no entry before its first event.
	known  map[types.UID]bool
	result chan watch.Event
	stop   context.CancelFunc
}

// ResultChan implements watch.Interface.
func (w *visibleWatch[T]) ResultChan() <-chan watch.Event { return w.result }

// Stop implements watch.Interface.
func (w *visibleWatch[T]) Stop() { w.stop() }

func (w *visibleWatch[T]) run(ctx context.Context, incoming watch.Interface) {
	defer close(w.result)
	defer incoming.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case event, ok := <-incoming.ResultChan():
			if !ok {
				return
			}
			event, err := w.translate(ctx, event)
			if err != nil {
				event = errorEvent(err)
			}
			if event.Object == nil {
				continue
			}
			select {
			case w.result <- event:
			case <-ctx.Done():
			}
			if err != nil {
				return
			}
		}
	}
}

func errorEvent(err error) watch.Event {
	var status *apierrors.StatusError
	if !errors.As(err, &status) {
		status = apierrors.NewInternalError(err)
	}
	return watch.Event{Type: watch.Error, Object: &status.ErrStatus}
}

// translate returns the event for the client, or an empty event if there is none.
func (w *visibleWatch[T]) translate(ctx context.Context, event watch.Event) (watch.Event, error) {
	if event.Type == watch.Bookmark || event.Type == watch.Error {
		return event, nil
	}
	if shared, ok := event.Object.(runtime.CacheableObject); ok {
		event.Object = shared.GetObject()
	}
	obj := event.Object.(T)
	seen, selected, err := w.storage.selected(ctx, obj, w.predicate)
	if err != nil {
		return watch.Event{}, err
	}
	had, known := w.known[obj.GetUID()]
	if event.Type == watch.Deleted {
		delete(w.known, obj.GetUID())
		switch {
		case selected && (had || !known):
			return watch.Event{Type: watch.Deleted, Object: seen}, nil
		case had:
			return watch.Event{Type: watch.Deleted, Object: identityOf(obj)}, nil
		}
		return watch.Event{}, nil
	}
	w.known[obj.GetUID()] = selected

	last := identityOf(obj)
	leavesView := had && !selected
	if event.Type == watch.Modified && (!known || leavesView) {
		previous, wasSelected, err := w.previous(ctx, obj)
		if err != nil && !known {
			klog.FromContext(ctx).V(2).Info("Ending a watch that needs an unavailable revision", "object", klog.KObj(obj), "err", err)
			return watch.Event{}, apierrors.NewResourceExpired("the history of this watch is no longer available; start a new list")
		}
		if wasSelected {
			last, had = previous, had || !known
			last.SetResourceVersion(obj.GetResourceVersion())
		}
	}
	switch {
	case selected && had:
		return watch.Event{Type: watch.Modified, Object: seen}, nil
	case selected:
		return watch.Event{Type: watch.Added, Object: seen}, nil
	case had:
		return watch.Event{Type: watch.Deleted, Object: last}, nil
	}
	return watch.Event{}, nil
}

// previous is like visibleStorage.selected for the state before the write that produced obj. Events do not include that state.
func (w *visibleWatch[T]) previous(ctx context.Context, obj T) (seen T, selected bool, err error) {
	s := w.storage
	key, err := s.keyOf(ctx, obj)
	if err != nil {
		return seen, false, err
	}
	revision, err := s.Versioner().ObjectResourceVersion(obj)
	if err != nil {
		return seen, false, err
	}
	list := s.newList()
	err = s.Interface.GetList(ctx, key, storage.ListOptions{
		ResourceVersion: strconv.FormatUint(revision-1, 10), ResourceVersionMatch: metav1.ResourceVersionMatchExact, Predicate: storage.Everything,
	}, list)
	if err != nil {
		return seen, false, err
	}
	items, err := meta.ExtractList(list)
	if err != nil || len(items) == 0 {
		return seen, false, err
	}
	return s.selected(ctx, items[0].(T), w.predicate)
}
