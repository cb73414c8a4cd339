// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storetest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/pinnace-io/pinnace/internal/testing/memstore"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

type (
	object = corev1.ConfigMap
	store  = handlers.Store[object]
	change = handlers.Change[object]
	query  = handlers.Query
)

// withVersion gives obj the stored resourceVersion, and reports whether it already had it.
func withVersion(ctx context.Context, good store, obj *object) bool {
	sent := obj.ResourceVersion
	items, _ := good.List(ctx, query{Name: obj.Name})
	for _, item := range items {
		if item.Namespace == obj.Namespace {
			obj.ResourceVersion = item.ResourceVersion
			return sent == item.ResourceVersion
		}
	}
	return false
}

// slowly makes writes overlap, in the fake time of a synctest bubble.
func slowly(write func(context.Context, *object) (*object, error)) func(context.Context, *object) (*object, error) {
	return func(ctx context.Context, obj *object) (*object, error) {
		time.Sleep(time.Millisecond)
		return write(ctx, obj)
	}
}

func editChanges(s *store, edit func(change) []change) {
	watch := s.Watch
	s.Watch = func(ctx context.Context, q query, send func(change) error) error {
		return watch(ctx, q, func(c change) (err error) {
			for _, c := range edit(c) {
				err = errors.Join(err, send(c))
			}
			return err
		})
	}
}

func editQuery(s *store, edit func(*query), result func(query, []object) []object) {
	list := s.List
	s.List = func(ctx context.Context, q query) ([]object, error) {
		edited := q
		edit(&edited)
		items, err := list(ctx, edited)
		if result != nil {
			items = result(q, items)
		}
		return items, err
	}
}

// editUpdate changes what Update stores, but not what it returns.
func editUpdate(edit func(obj, old *object)) func(*store, store) {
	return func(s *store, good store) {
		s.Update = func(ctx context.Context, obj *object) (*object, error) {
			stored := obj.DeepCopy()
			if old, _ := good.List(ctx, query{Name: obj.Name}); len(old) > 0 {
				edit(stored, &old[0])
			}
			stored, err := good.Update(ctx, stored)
			if err == nil {
				obj.ResourceVersion = stored.ResourceVersion
			}
			return obj, err
		}
	}
}

func TestCheck(t *testing.T) {
	down := errors.New("down")
	for name, c := range map[string]struct {
		damage func(s *store, good store)
		want   string
	}{
		"correct":        {func(*store, store) {}, ""},
		"only Create":    {func(s *store, good store) { *s = store{List: good.List, Create: good.Create} }, ""},
		"ignores paging": {func(s *store, _ store) { editQuery(s, func(q *query) { *q = query{} }, nil) }, ""},
		"no Create":      {func(s *store, _ store) { s.Create = nil }, "need a Create function"},
		"no Revision":    {func(s *store, _ store) { s.Revision = nil }, "both or neither"},
		"Revision starts at 0": {func(s *store, good store) {
			s.Revision = func(ctx context.Context) (int64, error) {
				revision, err := good.Revision(ctx)
				return revision - 1, err
			}
		}, "revision: calling Revision: Internal error occurred: the store returned the revision 0"},
		"unavailable": {func(s *store, _ store) {
			s.Create = func(context.Context, *object) (*object, error) { return nil, down }
		}, "paging: calling Create: Internal error occurred: down"},
		"drops managedFields": {func(s *store, good store) {
			s.Create = func(ctx context.Context, obj *object) (*object, error) {
				obj.ManagedFields = nil
				return good.Create(ctx, obj)
			}
		}, "the store must keep all metadata"},
		"drops the content": {func(s *store, good store) {
			s.Create = func(ctx context.Context, obj *object) (*object, error) {
				return good.Create(ctx, &object{ObjectMeta: obj.ObjectMeta})
			}
		}, "after Create: the write returned another object"},
		"rejects made-up values": {func(s *store, good store) {
			s.Create = func(ctx context.Context, obj *object) (*object, error) {
				if obj.Data != nil {
					return nil, errors.New("constraint violated")
				}
				return good.Create(ctx, obj)
			}
		}, ""},
		"never updates the content":    {editUpdate(func(obj, old *object) { obj.Data = old.Data }), "after an Update of spec and status"},
		"never updates finalizers":     {editUpdate(func(obj, old *object) { obj.Finalizers = old.Finalizers }), "after an Update of the metadata"},
		"never updates the generation": {editUpdate(func(obj, old *object) { obj.Generation = old.Generation }), "after an Update of the metadata"},
		"drops deletionTimestamp":      {editUpdate(func(obj, _ *object) { obj.DeletionTimestamp = nil }), "after an Update that starts a deletion"},
		"merges annotations": {editUpdate(func(obj, old *object) {
			obj.Annotations = labels.Merge(old.Annotations, obj.Annotations)
		}), "after an Update that removes metadata"},
		"lists only metadata": {func(s *store, _ store) {
			editQuery(s, func(*query) {}, func(q query, items []object) []object {
				for i := 0; i < len(items) && q.Name == ""; i++ {
					items[i].Data = nil
				}
				return items
			})
		}, "List returned another object"},
		"caps a page": {func(s *store, _ store) {
			editQuery(s, func(q *query) { q.Limit = min(q.Limit, 100) }, nil)
		}, "List returned 100 of 130 objects"},
		"Delete compares, then writes": {func(s *store, good store) {
			s.Delete = func(ctx context.Context, obj *object) error {
				if !withVersion(ctx, good, obj) {
					return handlers.ErrConflict
				}
				time.Sleep(time.Millisecond)
				withVersion(ctx, good, obj)
				_ = good.Delete(ctx, obj) // the fault under test
				return nil
			}
		}, "Update and Delete must compare"},
		"Delete ignores the namespace": {func(s *store, good store) {
			s.Delete = func(ctx context.Context, obj *object) error {
				err := good.Delete(ctx, obj)
				if others, _ := good.List(ctx, query{Name: obj.Name}); err == nil && len(others) > 0 {
					return good.Delete(ctx, &others[0])
				}
				return err
			}
		}, "one name in two namespaces"},
		"always expires a watch": {func(s *store, _ store) {
			s.Watch = func(context.Context, query, func(change) error) error { return handlers.ErrExpired }
		}, "must not fail or expire"},
		"has no history": {func(s *store, good store) {
			s.Watch = func(ctx context.Context, q query, send func(change) error) error {
				if revision, _ := good.Revision(ctx); q.Revision < revision {
					return handlers.ErrExpired
				}
				return good.Watch(ctx, q, send)
			}
		}, ""},
		"has only metadata in the old object": {func(s *store, _ store) {
			editChanges(s, func(c change) []change {
				if c.Old != nil {
					c.Old = &object{ObjectMeta: c.Old.ObjectMeta}
				}
				return []change{c}
			})
		}, "in Change.Old"},
		"Create overwrites": {func(s *store, good store) {
			s.Create = func(ctx context.Context, obj *object) (*object, error) {
				withVersion(ctx, good, obj)
				return good.Create(ctx, obj)
			}
		}, "conflicts: Create with a name that is taken must return"},
		"last write wins": {func(s *store, good store) {
			s.Update = func(ctx context.Context, obj *object) (*object, error) {
				withVersion(ctx, good, obj)
				return good.Update(ctx, obj)
			}
		}, "conflicts: Update with an outdated resourceVersion must return"},
		"Delete ignores the version": {func(s *store, good store) {
			s.Delete = func(ctx context.Context, obj *object) error {
				withVersion(ctx, good, obj)
				return good.Delete(ctx, obj)
			}
		}, "conflicts: Delete with an outdated resourceVersion must return"},
		"compares, then writes": {func(s *store, good store) {
			s.Update = func(ctx context.Context, obj *object) (*object, error) {
				if !withVersion(ctx, good, obj) {
					return nil, handlers.ErrConflict
				}
				time.Sleep(time.Millisecond)
				withVersion(ctx, good, obj)
				return good.Update(ctx, obj)
			}
		}, "in one atomic step"},
		"Limit without After": {func(s *store, _ store) {
			editQuery(s, func(q *query) { q.After = handlers.Key{} }, nil)
		}, "paging: a list with"},
		"filters after the limit": {func(s *store, _ store) {
			editQuery(s, func(*query) {}, func(q query, items []object) []object {
				return slices.DeleteFunc(items, func(o object) bool { return !q.Labels.Empty() && o.Labels[colorLabel] != "red" })
			})
		}, "paging: a list with"},
		"watches from now": {func(s *store, good store) {
			s.Watch = func(ctx context.Context, q query, send func(change) error) error {
				time.Sleep(2 * time.Millisecond)
				q.Revision, _ = good.Revision(ctx)
				return good.Watch(ctx, q, send)
			}
		}, "a watch from an earlier revision got 0 of"},
		"loses deletions": {func(s *store, _ store) {
			editChanges(s, func(c change) []change {
				return slices.DeleteFunc([]change{c}, func(c change) bool { return c.New == nil })
			})
		}, "watch: an informer did not converge"},
		"omits the old object": {func(s *store, _ store) {
			editChanges(s, func(c change) []change {
				if c.New != nil {
					c.Old = nil
				}
				return []change{c}
			})
		}, "watch: an informer did not converge"},
		"repeats revisions": {func(s *store, _ store) {
			editChanges(s, func(c change) []change { return []change{c, c} })
		}, "each change needs a higher one"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := new(memstore.Memory[object, *object]).Store()
				good := s
				s.Create = slowly(s.Create)
				c.damage(&s, good)
				err := Check(t.Context(), s, &object{Namespace: "default"})
				if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
					t.Errorf("got %v, want %q", err, c.want)
				}
				if left, _ := good.List(t.Context(), query{}); c.want == "" && s.Delete != nil && len(left) > 0 {
					t.Errorf("%d objects remain", len(left))
				}
			})
		})
	}
}
