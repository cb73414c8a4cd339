// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"cmp"
	"context"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// minPageSize keeps a small limit from causing many reads when most objects are hidden.
const minPageSize = 500

// withoutSelectors returns options that select all objects under the key. Selectors must match views, not stored objects.
func withoutSelectors(opts storage.ListOptions) storage.ListOptions {
	p := &opts.Predicate
	p.Label, p.Field, p.IndexLabels, p.IndexFields = labels.Everything(), fields.Everything(), nil, nil
	return opts
}

// selected returns the view of obj, and reports whether it is visible and matches the predicate.
func (s visibleStorage[T]) selected(ctx context.Context, obj T, predicate storage.SelectionPredicate) (T, bool, error) {
	seen, visible, err := s.view.Apply(ctx, obj)
	if !visible {
		return seen, false, err
	}
	matches, err := predicate.Matches(seen)
	return seen, matches, err
}

func (s visibleStorage[T]) selection(ctx context.Context, predicate storage.SelectionPredicate) requestctx.Selection {
	return func(obj runtime.Object) (runtime.Object, bool, error) { return s.selected(ctx, obj.(T), predicate) }
}

// GetList implements storage.Interface. The length of a page and its continue token depend only on visible objects. As with any
// selector, there is no remainingItemCount.
func (s visibleStorage[T]) GetList(ctx context.Context, key string, opts storage.ListOptions, list runtime.Object) error {
	if seesEverything(ctx) {
		return s.Interface.GetList(ctx, key, opts, list)
	}
	all := withoutSelectors(opts)
	if limit := opts.Predicate.Limit; limit > 0 {
		all.Predicate.Limit = max(limit, limit+1, minPageSize) // limit+1 can overflow
	}
	offer := &requestctx.ListView{Selection: s.selection(ctx, opts.Predicate), Limit: opts.Predicate.Limit}
	if err := s.Interface.GetList(requestctx.With(ctx, offer), key, all, list); err != nil || offer.Applied {
		return err
	}
	items, more, err := s.readSelected(ctx, key, opts.Predicate, all, list)
	if err != nil {
		return err
	}
	listMeta, token := list.(metav1.ListInterface), ""
	if more {
		if token, err = s.continueAfter(ctx, key, items[len(items)-1].(T), listMeta.GetResourceVersion()); err != nil {
			return err
		}
	}
	listMeta.SetContinue(token)
	listMeta.SetRemainingItemCount(nil)
	return meta.SetList(list, items)
}

// readSelected starts with the page in list, which was read with the options all. It reads further pages until it has the
// requested number of items and knows whether there are more.
func (s visibleStorage[T]) readSelected(
	ctx context.Context, key string, predicate storage.SelectionPredicate, all storage.ListOptions, list runtime.Object,
) (items []runtime.Object, more bool, err error) {
	limit := predicate.Limit
	for {
		page, err := meta.ExtractList(list)
		if err != nil {
			return nil, false, err
		}
		for _, obj := range page {
			seen, ok, err := s.selected(ctx, obj.(T), predicate)
			switch {
			case err != nil:
				return nil, false, err
			case !ok:
			case limit > 0 && int64(len(items)) == limit:
				return items, true, nil
			default:
				items = append(items, seen)
			}
		}
		next := list.(metav1.ListInterface).GetContinue()
		// The storage shortens a page if memory is low, so do not read another one.
		if shortened := int64(len(page)) < all.Predicate.Limit; next == "" || (shortened && len(items) > 0) {
			return items, next != "", nil
		}
		all.Predicate.Continue, all.ResourceVersion, all.ResourceVersionMatch = next, "", ""
		if err := meta.SetList(list, nil); err != nil {
			return nil, false, err
		}
		if err := s.Interface.GetList(ctx, key, all, list); err != nil {
			if apierrors.IsResourceExpired(err) {
				// The original error has a continue token, which can name a hidden object.
				err = apierrors.NewResourceExpired("the resource version of the list was compacted; start a new list")
			}
			return nil, false, err
		}
	}
}

func (s visibleStorage[T]) continueAfter(ctx context.Context, prefix string, last T, resourceVersion string) (string, error) {
	key, err := s.keyOf(ctx, last)
	if err != nil {
		return "", err
	}
	revision, err := s.Versioner().ParseResourceVersion(resourceVersion)
	if err != nil {
		return "", err
	}
	// A store without Watch has no revision, and a token cannot have 0.
	return storage.EncodeContinue(key+"\x00", strings.TrimSuffix(prefix, "/")+"/", cmp.Or(int64(revision), -1))
}
