// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storetest

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/storage"
)

// checkNamespaces checks that a write leaves the object of the same name in another namespace alone.
func (c checker[Item, T]) checkNamespaces(ctx context.Context) error {
	if c.sample.GetNamespace() == "" {
		return nil
	}
	obj, other := c.object("a", "red"), c.object("a", "blue")
	other.SetNamespace(obj.GetNamespace() + "-2")
	other, err := c.create(ctx, other)
	if err == nil {
		_, err = c.create(ctx, obj)
	}
	if err == nil && c.store.Update != nil {
		_, err = c.update(ctx, obj, func(obj T) T { return recolor(obj, "green") })
	}
	if err == nil && c.store.Delete != nil {
		err = c.delete(ctx, obj)
	}
	if err == nil {
		err = c.checkReads(ctx, other, other)
	}
	if err != nil {
		return fmt.Errorf("writing one name in two namespaces: %w", err)
	}
	return nil
}

func (c checker[Item, T]) checkConflicts(ctx context.Context) error {
	first, err := c.create(ctx, c.object("a", "red"))
	if err != nil {
		return fmt.Errorf("calling Create: %w", err)
	}
	if _, err := c.store.Create(ctx, c.object("a", "blue")); !isConflict(err) {
		return wantConflict("Create with a name that is taken", err)
	}
	if c.store.Update != nil {
		second, err := c.update(ctx, first, func(obj T) T { return recolor(obj, "green") })
		if err != nil {
			return fmt.Errorf("calling Update: %w", err)
		}
		if revisionOf(second) <= revisionOf(first) {
			return errors.New("an Update did not raise the resourceVersion, so clients cannot detect a conflict")
		}
		if err := c.checkStale(ctx, first, "an outdated resourceVersion"); err != nil {
			return err
		}
	}
	if c.store.Delete == nil {
		return nil
	}
	if err := c.delete(ctx, first); err != nil {
		return fmt.Errorf("calling Delete: %w", err)
	}
	if _, err := c.get(ctx, first); !storage.IsNotFound(err) {
		return errors.Join(errors.New("an object is not reported as missing after Delete"), err)
	}
	if err := c.checkStale(ctx, first, "a deleted object"); err != nil {
		return err
	}
	if _, err := c.create(ctx, c.object("a", "red")); err != nil {
		return fmt.Errorf("calling Create with the name of a deleted object: %w", err)
	}
	return c.checkStale(ctx, first, "the resourceVersion of an earlier object with the same name")
}

// checkStale calls the methods directly, because the server passes them a stale object only in a race.
func (c checker[Item, T]) checkStale(ctx context.Context, stale T, what string) error {
	if c.store.Update != nil {
		if _, err := c.store.Update(ctx, recolor(stale, "blue")); !isConflict(err) {
			return wantConflict("Update with "+what, err)
		}
	}
	if c.store.Delete != nil {
		if err := c.store.Delete(ctx, recolor(stale, "blue")); !isConflict(err) {
			return wantConflict("Delete with "+what, err)
		}
	}
	return nil
}

func wantConflict(call string, got error) error {
	if got == nil {
		got = errors.New("no error, which loses another client's write")
	}
	return fmt.Errorf("%s must return handlers.ErrConflict, but returned: %w", call, got)
}

func (c checker[Item, T]) checkRaces(ctx context.Context) error {
	var created atomic.Int64
	err := concurrently(func(int) error {
		_, err := c.create(ctx, c.object("a", "0"))
		if err == nil {
			created.Add(1)
		} else if !storage.IsExist(err) {
			return wantConflict("a concurrent Create with the same name", err)
		}
		return nil
	})
	if err == nil && created.Load() != 1 {
		err = fmt.Errorf("%d concurrent calls of Create with one name succeeded, but exactly one must", created.Load())
	}
	if err != nil || c.store.Update == nil {
		return err
	}
	const rounds = 5
	counter := c.object("a", "")
	increment := func(obj T) T {
		count, _ := strconv.Atoi(obj.GetLabels()[colorLabel]) // the total reveals a wrong label
		return recolor(obj, strconv.Itoa(count+1))
	}
	err = concurrently(func(int) (err error) {
		for round := 0; round < rounds && err == nil; round++ {
			_, err = c.update(ctx, counter, increment)
		}
		return err
	})
	if err == nil {
		counter, err = c.get(ctx, counter)
	}
	if err != nil {
		return fmt.Errorf("updating one object concurrently: %w", err)
	}
	if got := counter.GetLabels()[colorLabel]; got != strconv.Itoa(writers*rounds) {
		return fmt.Errorf("%d concurrent increments left a counter at %s: Update must compare the resourceVersion "+
			"and write in one atomic step", writers*rounds, got)
	}
	return nil
}

// checkDeleteRace sends deletions and updates with one resourceVersion at once.
func (c checker[Item, T]) checkDeleteRace(ctx context.Context) error {
	if c.store.Delete == nil {
		return nil
	}
	for round := range writers {
		obj, err := c.create(ctx, c.object(strconv.Itoa(round), "red"))
		if err != nil {
			return fmt.Errorf("calling Create: %w", err)
		}
		var succeeded atomic.Int64
		err = concurrently(func(writer int) (err error) {
			if writer == round && c.store.Update != nil {
				_, err = c.store.Update(ctx, recolor(obj, "blue"))
			} else {
				err = c.store.Delete(ctx, recolor(obj, "red"))
			}
			if err == nil {
				succeeded.Add(1)
			} else if !isConflict(err) {
				return wantConflict("a write that lost to a concurrent one", err)
			}
			return nil
		})
		if err != nil {
			return err
		}
		if succeeded.Load() != 1 {
			return fmt.Errorf("%d concurrent writes with one resourceVersion succeeded: Update and Delete must compare it "+
				"and write in one atomic step", succeeded.Load())
		}
	}
	return nil
}

// revisionOf ignores the error, because the server has checked the number.
func revisionOf(obj metav1.Object) int64 {
	revision, _ := strconv.ParseInt(obj.GetResourceVersion(), 10, 64)
	return revision
}
