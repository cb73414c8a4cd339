// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package leftovers

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// GetList implements storage.Interface. It fills up a page that has lost items, because its length and its continue token would
// show which selectors match a leftover.
func (s guardedStorage) GetList(ctx context.Context, key string, opts storage.ListOptions, list runtime.Object) error {
	a := s.guard.accessOf(ctx)
	if a == nil {
		return s.Interface.GetList(ctx, key, opts, list)
	}
	filter := &requestctx.CreationFilter{Hides: a.hides}
	if err := s.Interface.GetList(requestctx.With(ctx, filter), key, opts, list); err != nil || filter.Applied {
		return err
	}
	if hidden, err := a.countHidden(list); hidden == 0 || err != nil {
		return err
	}
	listMeta := list.(metav1.ListInterface)
	var visible []runtime.Object
	for {
		before := len(visible)
		err := meta.EachListItemWithAlloc(list, func(item runtime.Object) error {
			hidden, err := a.hidesObject(item)
			if !hidden {
				visible = append(visible, item)
			}
			return err
		})
		if err != nil {
			return err
		}
		lost := meta.LenList(list) - (len(visible) - before)
		if lost == 0 || listMeta.GetContinue() == "" {
			listMeta.SetRemainingItemCount(nil)
			return meta.SetList(list, visible)
		}
		opts.Predicate.Limit, opts.Predicate.Continue = int64(lost), listMeta.GetContinue()
		opts.ResourceVersion, opts.ResourceVersionMatch = "", ""
		if err := runtime.SetZeroValue(list); err != nil {
			return err
		}
		if err := s.Interface.GetList(ctx, key, opts, list); apierrors.IsResourceExpired(err) {
			// The token in the original error would skip the items that have been read.
			return apierrors.NewResourceExpired("the resource version of the list was compacted; start a new list")
		} else if err != nil {
			return err
		}
	}
}

func (a *access) hidesObject(obj runtime.Object) (bool, error) {
	return a.hides(obj.(metav1.Object).GetCreationTimestamp().Time)
}

// countHidden copies no item, so that an ordinary list costs next to nothing.
func (a *access) countHidden(list runtime.Object) (count int, _ error) {
	err := meta.EachListItem(list, func(item runtime.Object) error {
		hidden, err := a.hidesObject(item)
		if hidden {
			count++
		}
		return err
	})
	return count, err
}

// Watch implements storage.Interface.
func (s guardedStorage) Watch(ctx context.Context, key string, opts storage.ListOptions) (watch.Interface, error) {
	a := s.guard.accessOf(ctx)
	if a == nil {
		return s.Interface.Watch(ctx, key, opts)
	}
	filter := &requestctx.CreationFilter{Hides: a.hides}
	incoming, err := s.Interface.Watch(requestctx.With(ctx, filter), key, opts)
	if err != nil || filter.Applied {
		return incoming, err
	}
	result := make(chan watch.Event)
	filtered := watch.NewProxyWatcher(result)
	go a.forward(incoming, result, filtered.StopChan())
	return filtered, nil
}

// forward passes on the events that are not hidden, until either side ends.
func (a *access) forward(incoming watch.Interface, result chan<- watch.Event, stopped <-chan struct{}) {
	defer close(result)
	defer incoming.Stop()
	for {
		var event watch.Event
		var open bool
		select {
		case event, open = <-incoming.ResultChan():
		case <-stopped:
		}
		if !open {
			return
		}
		if event.Type != watch.Bookmark && event.Type != watch.Error {
			hidden, err := a.hidesObject(event.Object)
			if err != nil {
				event = watch.Event{Type: watch.Error, Object: responsewriters.ErrorToAPIStatus(err)}
			} else if hidden {
				continue
			}
		}
		select {
		case result <- event:
		case <-stopped:
		}
		if event.Type == watch.Error {
			return
		}
	}
}
