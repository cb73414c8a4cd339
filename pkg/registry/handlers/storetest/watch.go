// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storetest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/diff"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
)

const watchRules = "Watch must send every change after Query.Revision with its old and new object, or return " +
	"handlers.ErrExpired, and changes must become visible in the order of their revisions"

// checkRevision must be the first check, so that it can find the store empty.
func (c checker[Item, T]) checkRevision(ctx context.Context) error {
	if c.store.Revision == nil {
		return nil
	}
	if _, err := c.served.GetCurrentResourceVersion(ctx); err != nil {
		return fmt.Errorf("calling Revision: %w", err)
	}
	created, err := c.create(ctx, c.object("a", "red"))
	if err != nil {
		return fmt.Errorf("calling Create: %w", err)
	}
	if revision, err := c.store.Revision(ctx); err == nil && revision < revisionOf(created) {
		return fmt.Errorf("the result of Revision is %d after the write %d, but must include it", revision, revisionOf(created))
	}
	return nil
}

func (c checker[Item, T]) checkWatch(ctx context.Context) error {
	if c.store.Watch == nil {
		return nil
	}
	start, err := c.served.GetCurrentResourceVersion(ctx)
	if err != nil {
		return fmt.Errorf("calling Revision: %w", err)
	}
	var group sync.WaitGroup
	defer group.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	// One watch runs from the start, and each writer starts an informer while the others write.
	live := c.record(ctx, &group, start)
	informers, events := make([]cache.SharedInformer, writers), make([][]string, writers)
	err = concurrently(func(writer int) error {
		for round := range writers + 4 {
			if round == writer {
				informers[writer] = c.informer()
				group.Go(func() { informers[writer].RunWithContext(ctx) })
			}
			caused, err := c.write(ctx, fmt.Sprint(writer, "-", round), round%4)
			if err != nil {
				return fmt.Errorf("writing concurrently: %w", err)
			}
			events[writer] = append(events[writer], caused...)
		}
		return nil
	})
	if err != nil {
		return err
	}
	want := slices.Sorted(slices.Values(slices.Concat(events...)))
	return errors.Join(
		c.awaitInformers(ctx, informers),
		live.await(ctx, "a watch during concurrent writes", want),
		c.record(ctx, &group, start).await(ctx, "a watch from an earlier revision", want),
	)
}

// write takes an object through the first steps of its life, and returns the events for a watch without a selector.
func (c checker[Item, T]) write(ctx context.Context, name string, steps int) ([]string, error) {
	obj, err := c.create(ctx, c.object(name, "red"))
	events := []string{describe(watch.Added, obj)}
	for _, color := range []string{"blue", "red"}[:min(steps, 2)] {
		if err == nil && c.store.Update != nil {
			obj, err = c.update(ctx, obj, func(obj T) T { return recolor(obj, color) })
			events = append(events, describe(watch.Modified, obj))
		}
	}
	if err == nil && steps > 2 && c.store.Delete != nil {
		return append(events, describe(watch.Deleted, obj)), c.delete(ctx, obj)
	}
	return events, err
}

func describe(event watch.EventType, obj metav1.Object) string {
	if event == watch.Deleted { // Delete does not return its revision
		return fmt.Sprint(obj.GetName(), " ", event)
	}
	return fmt.Sprint(obj.GetName(), " ", event, " at ", obj.GetResourceVersion())
}

// informer selects the red objects, so it also needs the old state of each change.
func (c checker[Item, T]) informer() cache.SharedInformer {
	options := selecting(labels.Set{colorLabel: "red"}.AsSelector())
	return cache.NewSharedInformer(&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			options, list := options, &metainternalversion.List{}
			options.Predicate.Limit, options.Predicate.Continue = o.Limit, o.Continue
			return list, c.served.GetList(ctx, c.root, options, list)
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			options := options
			options.ResourceVersion, options.SendInitialEvents = o.ResourceVersion, o.SendInitialEvents
			options.Predicate.AllowWatchBookmarks = o.AllowWatchBookmarks
			return c.served.Watch(ctx, c.root, options)
		},
	}, T(new(Item)), 0)
}

func eventually(ctx context.Context, done func() bool) bool {
	condition := func(context.Context) (bool, error) { return done(), nil }
	return wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, patience, true, condition) == nil
}

func (c checker[Item, T]) awaitInformers(ctx context.Context, informers []cache.SharedInformer) error {
	objects, err := c.list(ctx, c.root, selecting(labels.Set{colorLabel: "red"}.AsSelector()))
	if err != nil {
		return fmt.Errorf("calling List: %w", err)
	}
	want, got := map[string]string{}, map[string]string{}
	for _, obj := range objects {
		want[obj.GetName()] = obj.GetResourceVersion()
	}
	for _, informer := range informers {
		if !eventually(ctx, func() bool {
			clear(got)
			for _, item := range informer.GetStore().List() {
				if obj := item.(T); strings.HasPrefix(obj.GetName(), c.prefix) {
					got[obj.GetName()] = obj.GetResourceVersion()
				}
			}
			return maps.Equal(want, got)
		}) {
			return fmt.Errorf("an informer did not converge within %s of the last write. %s (-store +informer):\n%s",
				patience, watchRules, diff.Diff(want, got))
		}
	}
	return nil
}

// recording holds the events of a watch, and the error that ended it.
type recording struct {
	mu     sync.Mutex
	events []string
	err    error
}

// record watches from a revision until ctx is done. It resumes a watch that ends, as a client does.
func (c checker[Item, T]) record(ctx context.Context, group *sync.WaitGroup, from uint64) *recording {
	r, options := &recording{}, selecting(labels.Everything())
	options.ResourceVersion = strconv.FormatUint(from, 10)
	follow := func(ctx context.Context) (bool, error) {
		w, err := c.served.Watch(ctx, c.root, options)
		if err != nil {
			return false, err
		}
		defer w.Stop()
		for {
			var event watch.Event
			select {
			case event = <-w.ResultChan():
			case <-ctx.Done(): // a wrong store never ends the watch
			}
			if event.Object == nil {
				return false, nil
			}
			obj, ok := event.Object.(T)
			if !ok {
				return false, apierrors.FromObject(event.Object)
			}
			options.ResourceVersion = obj.GetResourceVersion()
			if strings.HasPrefix(obj.GetName(), c.prefix) {
				r.mu.Lock()
				r.events = append(r.events, describe(event.Type, obj))
				r.mu.Unlock()
			}
		}
	}
	group.Go(func() {
		err := wait.PollUntilContextCancel(ctx, 20*time.Millisecond, true, follow)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.err = err
	})
	return r
}

// await returns an error unless the watch gets the sorted events, or expires.
func (r *recording) await(ctx context.Context, what string, want []string) error {
	var got []string
	var err error
	eventually(ctx, func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		got, err = slices.Sorted(slices.Values(r.events)), r.err
		return err != nil || len(got) >= len(want)
	})
	switch {
	case apierrors.IsResourceExpired(err) || slices.Equal(want, got):
		return nil
	case err != nil:
		return fmt.Errorf("%s failed: %w", what, err)
	}
	for _, event := range want {
		if !slices.Contains(got, event) {
			return fmt.Errorf("%s got %d of %d events, and lacks %q. %s", what, len(got), len(want), event, watchRules)
		}
	}
	return fmt.Errorf("%s got %d events for %d writes. %s", what, len(got), len(want), watchRules)
}
