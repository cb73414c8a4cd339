// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/kube/document"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/memory"
	"github.com/pinnace-io/pinnace/pkg/registry/metadataview"
)

// scannedPages bounds the bytes that one page reads, in pages, so that a selective list does not time out.
const scannedPages = 8

// GetList implements storage.Interface. All pages have the revision of the first one, so a watch from it misses no
// change even if the store cannot read a snapshot.
func (a *adapter[Item, T]) GetList(ctx context.Context, key string, opts storage.ListOptions, list runtime.Object) error {
	p, prefix := opts.Predicate, strings.TrimSuffix(key, "/")+"/"
	l := storeList[Item, T]{adapter: a, query: a.query(key, p), selection: selectionOf(p), limit: p.Limit}
	if view, ok := requestctx.From[*requestctx.ListView](ctx); ok {
		l.selection, l.limit, l.hides = view.Selection, view.Limit, true
		view.Applied = true
	}
	l.selection = withCreationFilter(ctx, l.selection, func() { l.hides = true })
	after, revision, err := a.start(ctx, prefix, opts)
	if err != nil {
		return err
	}
	l.query.After = after
	if !isDeleteCollection(ctx) { // its own deletions can push the revision out of the store's history
		l.query.Revision = revision
	}
	var next Key
	if l.limit > 0 && opts.Recursive {
		next, err = l.readPage(ctx)
	} else {
		err = l.readAll(ctx)
	}
	if apierrors.IsResourceExpired(err) && p.Continue != "" {
		return expiredPage(after, prefix)
	} else if err != nil {
		return err
	}
	token, err := continueToken(next, prefix, revision)
	if err != nil {
		return err
	}
	if isDeleteCollection(ctx) && (l.bytes >= a.pageBytes() || p.Continue != "") {
		// The registry keeps all pages for its response.
		warning.AddWarning(ctx, "", "the deleted objects are too large to return, so the response only names them")
		l.reduce(identityOf)
	}
	listMeta := list.(metav1.ListInterface)
	listMeta.SetContinue(token)
	if revision > 0 {
		listMeta.SetResourceVersion(strconv.FormatInt(revision, 10))
	}
	p.SetShardInfoOnList(list)
	if err := meta.SetList(list, l.items); err != nil {
		return err
	}
	return a.memory.ReserveResponse(ctx, list)
}

func selectionOf(p storage.SelectionPredicate) requestctx.Selection {
	return func(obj runtime.Object) (runtime.Object, bool, error) {
		selected, err := p.Matches(obj)
		return obj, selected, err
	}
}

// withCreationFilter applies the filter of ctx first, because a view can remove the creation time. It calls onHidden for each
// object that the filter hides.
func withCreationFilter(ctx context.Context, selection requestctx.Selection, onHidden func()) requestctx.Selection {
	filter, found := requestctx.From[*requestctx.CreationFilter](ctx)
	if !found {
		return selection
	}
	filter.Applied = true
	return func(obj runtime.Object) (runtime.Object, bool, error) {
		if hidden, err := filter.Hides(obj.(Object).GetCreationTimestamp().Time); hidden || err != nil {
			onHidden()
			return nil, false, err
		}
		return selection(obj)
	}
}

func isDeleteCollection(ctx context.Context) bool {
	info, ok := request.RequestInfoFrom(ctx)
	return ok && info.Verb == "deletecollection"
}

// storeList collects the items of one response.
type storeList[Item any, T Pointer[Item]] struct {
	*adapter[Item, T]
	query     Query
	selection requestctx.Selection
	limit     int64
	// hides is true if the user must not learn of the objects that are not selected.
	hides bool

	items []runtime.Object
	// bytes is the memory of items.
	bytes int64
}

// readPage returns the key after which the next page starts, which is empty for the last page. The API allows a page
// to be shorter than its limit, and even empty.
func (l *storeList[Item, T]) readPage(ctx context.Context) (last Key, _ error) {
	budget, scanned := l.pageBytes(), int64(0)
	for obj, err := range l.scan(ctx, l.query, int(min(l.limit, math.MaxInt32-1))+1, nil) {
		if err != nil {
			return Key{}, err
		}
		scanned += memory.SizeOf(obj)
		seen, selected, err := l.selection(obj)
		if err != nil {
			return Key{}, err
		}
		if selected {
			if int64(len(l.items)) == l.limit {
				return last, nil
			}
			if err := l.add(ctx, seen); err != nil && len(l.items) == 0 {
				return Key{}, err
			} else if err != nil { // there is no memory for a longer page
				return last, nil
			}
		}
		if selected || !l.hides { // a token must not name a hidden object
			last = keyOf(obj)
		}
		scannedEnough := scanned >= scannedPages*budget && !l.hides // a short page must not reveal hidden objects
		if l.bytes >= budget || scannedEnough {
			return last, nil
		}
	}
	return Key{}, nil
}

// readAll fails if the items do not fit in memory.
func (l *storeList[Item, T]) readAll(ctx context.Context) error {
	budget, onlyMetadata := l.listBytes(), false
	for obj, err := range l.scan(ctx, l.query, 0, nil) {
		if err != nil {
			return err
		}
		seen, selected, err := l.selection(obj)
		if err != nil {
			return err
		} else if !selected {
			continue
		}
		if onlyMetadata {
			seen = l.withOnly(metadataOf(seen))
		}
		if err := l.add(ctx, seen); err != nil {
			return l.tooLarge(err.Error())
		}
		if l.bytes > budget && !onlyMetadata && metadataview.In(ctx) {
			onlyMetadata = true
			l.reduce(metadataOf)
		}
		if l.bytes > budget && len(l.items) > 1 {
			return l.tooLarge(fmt.Sprintf("it needs more than %d MiB, which is 1/%d of the server's memory limit", budget>>20, listShare))
		}
	}
	return nil
}

func (l *storeList[Item, T]) add(ctx context.Context, obj runtime.Object) error {
	size := memory.SizeOf(obj)
	if err := l.memory.AdmitListItem(ctx, size); err != nil {
		return err
	}
	l.items = append(l.items, obj)
	l.bytes += size
	return nil
}

func (l *storeList[Item, T]) tooLarge(reason string) error {
	return failure(http.StatusInsufficientStorage, "InsufficientStorage", fmt.Sprintf("the list of %s does not fit in one response: %s. "+
		"Read it in pages with the parameter limit (kubectl --chunk-size), or stream it with a watch", l.resource, reason))
}

// reduce frees all of the items but the metadata that keep returns.
func (l *storeList[Item, T]) reduce(keep func(runtime.Object) metav1.ObjectMeta) {
	l.bytes = 0
	for i, obj := range l.items {
		l.items[i] = l.withOnly(keep(obj))
		l.bytes += memory.SizeOf(l.items[i])
	}
}

func (a *adapter[Item, T]) withOnly(metadata metav1.ObjectMeta) Object {
	obj := a.newHub()
	*document.ObjectMeta(obj) = metadata
	return obj
}

func metadataOf(obj runtime.Object) metav1.ObjectMeta { return *document.ObjectMeta(obj) }

func identityOf(obj runtime.Object) metav1.ObjectMeta {
	m := metadataOf(obj)
	return metav1.ObjectMeta{Namespace: m.Namespace, Name: m.Name, UID: m.UID, ResourceVersion: m.ResourceVersion}
}
