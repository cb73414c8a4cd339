// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package memstore is a correct handlers.Store for tests, which keeps its objects and their history in memory.
package memstore

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"sync"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

// Memory holds the objects of one kind. The zero value is empty. It does not read snapshots.
type Memory[Item any, T handlers.Pointer[Item]] struct {
	mu      sync.Mutex
	objects map[handlers.Key]T
	// changes[i] has the revision i+2.
	changes []handlers.Change[Item]
	changed chan struct{}
}

// Store returns all methods.
func (m *Memory[Item, T]) Store() handlers.Store[Item] {
	return handlers.Store[Item]{
		List: m.List, Create: m.Create, Update: m.Update, Delete: m.Delete, Revision: m.Revision, Watch: m.Watch,
	}
}

func compare(a, b handlers.Key) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}

// List uses the name, position and limit of the query, but not its namespace.
func (m *Memory[Item, T]) List(_ context.Context, q handlers.Query) (items []Item, _ error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, key := range slices.SortedFunc(maps.Keys(m.objects), compare) {
		if compare(key, q.After) > 0 && cmp.Or(q.Name, key.Name) == key.Name && (q.Limit == 0 || len(items) < q.Limit) {
			items = append(items, *m.objects[key])
		}
	}
	return items, nil
}

// Create implements handlers.Store.
func (m *Memory[Item, T]) Create(_ context.Context, obj *Item) (*Item, error) {
	return m.write(obj, true)
}

// Update implements handlers.Store.
func (m *Memory[Item, T]) Update(_ context.Context, obj *Item) (*Item, error) {
	return m.write(obj, true)
}

// Delete implements handlers.Store.
func (m *Memory[Item, T]) Delete(_ context.Context, obj *Item) error {
	_, err := m.write(obj, false)
	return err
}

func (m *Memory[Item, T]) write(obj T, keep bool) (*Item, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	key := handlers.Key{Namespace: obj.GetNamespace(), Name: obj.GetName()}
	old, version := m.objects[key], ""
	if old != nil {
		version = old.GetResourceVersion()
	}
	if version != obj.GetResourceVersion() {
		return nil, handlers.ErrConflict
	}
	change := handlers.Change[Item]{Revision: int64(len(m.changes) + 2), Old: old}
	delete(m.objects, key)
	if keep {
		obj = obj.DeepCopyObject().(T)
		obj.SetResourceVersion(strconv.FormatInt(change.Revision, 10))
		if m.objects == nil {
			m.objects = map[handlers.Key]T{}
		}
		m.objects[key], change.New = obj, obj
	}
	m.changes = append(m.changes, change)
	if m.changed != nil {
		close(m.changed)
		m.changed = nil
	}
	return change.New, nil
}

// Revision implements handlers.Store.
func (m *Memory[Item, T]) Revision(context.Context) (int64, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return int64(len(m.changes) + 1), nil
}

// Watch implements handlers.Store.
func (m *Memory[Item, T]) Watch(ctx context.Context, q handlers.Query, send func(handlers.Change[Item]) error) error {
	for {
		m.mu.Lock()
		if m.changed == nil {
			m.changed = make(chan struct{})
		}
		changes, changed := m.changes[q.Revision-1:], m.changed
		m.mu.Unlock()
		for _, change := range changes {
			if err := send(change); err != nil {
				return err
			}
			q.Revision = change.Revision
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil
		}
	}
}
