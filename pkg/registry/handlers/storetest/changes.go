// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storetest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

// follower receives the changes of one object from Watch. Unlike a client, it sees the old state of each.
type follower[Item any, T handlers.Pointer[Item]] struct {
	name    string
	changes chan handlers.Change[Item]
	ended   chan error
}

// follow watches obj with each kind of query until ctx is done.
func (c checker[Item, T]) follow(ctx context.Context, obj T, revision int64) (followers []follower[Item, T]) {
	if c.store.Watch == nil {
		return nil
	}
	watched := id(obj)
	for _, q := range []handlers.Query{{}, {Namespace: obj.GetNamespace()}, {Namespace: obj.GetNamespace(), Name: obj.GetName()}} {
		q.Revision, q.Labels, q.Fields = revision, labels.Everything(), fields.Everything()
		name := fmt.Sprintf("Watch with the namespace %q and the name %q", q.Namespace, q.Name)
		f := follower[Item, T]{name, make(chan handlers.Change[Item], 1), make(chan error, 1)}
		send := func(change handlers.Change[Item]) error {
			q.Revision = max(q.Revision, change.Revision)
			if state := T(cmp.Or(change.New, change.Old)); state == nil || id(state) != watched {
				return ctx.Err()
			}
			change.Old, change.New = normalized[Item](T(change.Old)), normalized[Item](T(change.New))
			select {
			case f.changes <- change:
			case <-ctx.Done():
			}
			return ctx.Err()
		}
		resume := func(ctx context.Context) (bool, error) { return false, c.store.Watch(ctx, q, send) }
		go func() { f.ended <- wait.PollUntilContextCancel(ctx, 20*time.Millisecond, true, resume) }()
		followers = append(followers, f)
	}
	return followers
}

func (f follower[Item, T]) expect(ctx context.Context, want handlers.Change[Item]) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	select {
	case err := <-f.ended:
		return fmt.Errorf("%s started at the latest revision and kept up, so it must not fail or expire: %w", f.name, err)
	case <-ctx.Done():
		return fmt.Errorf("%s sent no change within %s. %s", f.name, patience, watchRules)
	case got := <-f.changes:
		if got.Revision > want.Revision {
			return fmt.Errorf("%s sent the revision %d, but the result of Revision was %d", f.name, got.Revision, want.Revision)
		}
		return errors.Join(
			compare[Item](f.name+", in Change.Old,", T(want.Old), T(got.Old)),
			compare[Item](f.name+", in Change.New,", T(want.New), T(got.New)))
	}
}

func isExpired(err error) bool {
	return errors.Is(err, handlers.ErrExpired) || apierrors.IsResourceExpired(err)
}

// checkWatchEnds checks that a client that leaves frees its watch, even if nothing changes.
func (c checker[Item, T]) checkWatchEnds(ctx context.Context) error {
	if c.store.Watch == nil {
		return nil
	}
	revision, err := c.served.GetCurrentResourceVersion(ctx)
	if err != nil {
		return fmt.Errorf("calling Revision: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
	defer cancel()
	for _, f := range c.follow(ctx, c.object("a", "red"), int64(revision)) {
		select {
		case <-f.ended: //nolint:errcheck // a canceled watch may return any error
		case <-time.After(patience):
			return fmt.Errorf("%s must return when its context is done", f.name)
		}
	}
	return nil
}
