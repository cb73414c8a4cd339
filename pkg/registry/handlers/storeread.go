// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/storage"
)

// maxLimit bounds Query.Limit, so that a store can allocate that many items.
const maxLimit = 10_000

// adopt returns a copy of an object from the store, with the defaults that a read from etcd would add.
func (a *adapter[Item, T]) adopt(ctx context.Context, obj T) (T, error) {
	return call(ctx, func() (T, error) { return a.checkAndCopy(obj) }) // call logs the error
}

func (a *adapter[Item, T]) checkAndCopy(obj T) (T, error) {
	if obj == nil {
		return nil, errors.New("the store returned neither an object nor an error")
	}
	if version, err := strconv.ParseInt(obj.GetResourceVersion(), 10, 64); err != nil || version <= 0 {
		return nil, fmt.Errorf("the store returned the resourceVersion %q, which is not a positive integer", obj.GetResourceVersion())
	}
	// k8s.io/apiserver takes an object without a UID for a missing one, so an apply would overwrite it.
	if obj.GetUID() == "" && a.store.Update != nil {
		return nil, fmt.Errorf("the store returned %q without metadata.uid", obj.GetName())
	}
	obj = obj.DeepCopyObject().(T)
	clearKind(obj)
	a.config.Scheme.Default(obj)
	return obj, nil
}

// reader sorts, filters and checks the results of List and Get.
func (a *adapter[Item, T]) reader() *Computed[Item, T] {
	config := ComputedConfig[Item, T]{Namespaced: a.config.Namespaced, List: a.store.List}
	config.Get = func(ctx context.Context, namespace, name string) (T, error) { return a.store.Get(ctx, namespace, name) }
	return NewComputed(config)
}

// current returns the stored object, or nil.
func (a *adapter[Item, T]) current(ctx context.Context, key string) (T, error) {
	k, reader := a.parse(key), a.reader()
	if !k.isText() {
		return nil, nil
	}
	source := reader.list
	if a.store.Get != nil {
		source = reader.get
	}
	query := Query{Namespace: k.Namespace, Name: k.Name, Labels: labels.Everything(), Fields: fields.Everything()}
	objects, err := reader.compute(ctx, query, source)
	if len(objects) == 0 {
		return nil, err
	}
	return a.adopt(ctx, objects[0])
}

// revision returns the store's revision, or 0 if it has none. It fails if that is older than the client's minimum.
func (a *adapter[Item, T]) revision(ctx context.Context, minimum string) (int64, error) {
	wanted, err := parseRevision(minimum)
	if err != nil || a.store.Revision == nil {
		return 0, err
	}
	current, err := call(ctx, func() (int64, error) {
		current, err := a.store.Revision(ctx)
		if err == nil && current <= 0 {
			err = fmt.Errorf("the store returned the revision %d; it must be positive even before the first write", current)
		}
		return current, err
	})
	if err == nil && wanted > current {
		err = storage.NewTooLargeResourceVersionError(uint64(wanted), uint64(current), 1)
	}
	return current, err
}

func parseRevision(text string) (int64, error) {
	revision, err := strconv.ParseInt(text, 10, 64)
	if text != "" && (err != nil || revision < 0) {
		return 0, apierrors.NewBadRequest(fmt.Sprintf("invalid resource version %q", text))
	}
	return revision, nil
}

// Get implements storage.Interface.
func (a *adapter[Item, T]) Get(ctx context.Context, key string, opts storage.GetOptions, out runtime.Object) error {
	if opts.ResourceVersion != "" && opts.ResourceVersion != "0" {
		if _, err := a.revision(ctx, opts.ResourceVersion); err != nil {
			return err
		}
	}
	obj, err := a.current(ctx, key)
	switch {
	case err != nil:
		return err
	case obj != nil:
		*out.(T) = *obj
		return nil
	case opts.IgnoreNotFound:
		return runtime.SetZeroValue(out)
	}
	return storage.NewKeyNotFoundError(key, 0)
}

func (a *adapter[Item, T]) query(key string, p storage.SelectionPredicate) Query {
	k := a.parse(key)
	return Query{Namespace: k.Namespace, Name: k.Name, Labels: p.Label, Fields: p.Field}
}

// scan yields the objects after q.After in order, and calls List as often as necessary.
func (a *adapter[Item, T]) scan(ctx context.Context, q Query) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		if !(Key{q.Namespace, q.Name}).isText() {
			return
		}
		for reader := a.reader(); ; {
			// List may return objects outside the query. They count towards its limit.
			var returned int
			last := q.After
			objects, err := reader.compute(ctx, q, func(ctx context.Context, q Query) ([]T, error) {
				all, err := reader.list(ctx, q)
				returned = len(all)
				for _, obj := range all {
					if keyOf(obj).compare(last) > 0 {
						last = keyOf(obj)
					}
				}
				return all, err
			})
			if err != nil {
				yield(nil, err)
				return
			}
			for _, obj := range slices.DeleteFunc(objects, func(obj T) bool { return keyOf(obj).compare(q.After) <= 0 }) {
				if obj, err := a.adopt(ctx, obj); !yield(obj, err) || err != nil {
					return
				}
			}
			if q.Limit == 0 || returned < q.Limit || last == q.After {
				return
			}
			q.After = last
		}
	}
}

// GetList implements storage.Interface. All pages have the revision of the first one, so a watch from it misses no
// change even if the store cannot read a snapshot.
func (a *adapter[Item, T]) GetList(
	ctx context.Context, key string, opts storage.ListOptions, list runtime.Object,
) error {
	p, prefix := opts.Predicate, strings.TrimSuffix(key, "/")+"/"
	q := a.query(key, p)
	if p.Limit > 0 {
		q.Limit = int(min(p.Limit, maxLimit-1)) + 1 // one more shows whether there is another page
	}
	var err error
	if q.After, q.Revision, err = a.start(ctx, prefix, opts); err != nil {
		return err
	}
	var page []runtime.Object
	var token string
	for obj, err := range a.scan(ctx, q) {
		if err != nil {
			return err
		}
		if selected, err := p.Matches(obj); err != nil {
			return err
		} else if !selected {
			continue
		}
		if p.Limit > 0 && int64(len(page)) == p.Limit {
			revision := q.Revision
			if revision == 0 {
				revision = -1 // a token cannot have 0
			}
			if token, err = storage.EncodeContinue(keyOf(page[len(page)-1].(T)).path()+"\x00", prefix, revision); err != nil {
				return err
			}
			break
		}
		page = append(page, obj)
	}
	listMeta := list.(metav1.ListInterface)
	listMeta.SetContinue(token)
	if q.Revision > 0 {
		listMeta.SetResourceVersion(strconv.FormatInt(q.Revision, 10))
	}
	p.SetShardInfoOnList(list)
	return meta.SetList(list, page)
}

// start returns the position and the revision of a page.
func (a *adapter[Item, T]) start(ctx context.Context, prefix string, opts storage.ListOptions) (Key, int64, error) {
	if opts.ResourceVersionMatch == metav1.ResourceVersionMatchExact {
		return Key{}, 0, apierrors.NewBadRequest(fmt.Sprintf("%s do not support resourceVersionMatch=Exact", a.resource))
	}
	current, err := a.revision(ctx, opts.ResourceVersion)
	if err != nil || !opts.Recursive || opts.Predicate.Continue == "" {
		return Key{}, current, err
	}
	revision, from, err := storage.ValidateListOptions(prefix, a.Versioner(), opts)
	if err != nil {
		return Key{}, 0, err
	}
	after := a.parse(strings.TrimSuffix(from, "\x00"))
	if !after.isText() || revision > current {
		return Key{}, 0, apierrors.NewBadRequest("invalid continue token")
	}
	if revision == 0 {
		revision = current
	}
	return after, revision, nil
}
