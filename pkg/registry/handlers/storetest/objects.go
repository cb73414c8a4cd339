// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storetest

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/diff"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/kube/document"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

var errRejected = errors.New("the write failed")

func (c checker[Item, T]) checkObjects(ctx context.Context) error {
	if c.changed != nil {
		return c.checkLife(ctx, c.sample, c.changed, c.sample)
	}
	if err := c.checkLife(ctx, c.sample); err != nil {
		return err
	}
	err := c.checkLife(ctx, filled(c.sample, 1), filled(c.sample, 2), c.sample)
	if errors.Is(err, errRejected) {
		err = c.checkEachField(ctx)
	}
	if err != nil {
		return fmt.Errorf("with made-up values, which CheckWith avoids: %w", err)
	}
	return nil
}

// checkEachField keeps a store's constraint on one field from excusing the others.
func (c checker[Item, T]) checkEachField(ctx context.Context) error {
	for _, index := range fieldIndexes(reflect.TypeFor[Item]()) {
		err := c.checkLife(ctx, filled(c.sample, 1, index...), filled(c.sample, 2, index...), c.sample)
		if err != nil && !errors.Is(err, errRejected) {
			return err
		}
	}
	return nil
}

// checkLife takes one object through every kind of write. It gets the spec and status of each of the contents in turn.
func (c checker[Item, T]) checkLife(ctx context.Context, contents ...T) (err error) {
	// A store without history expires a watch that a write overtakes, so give the watches more time once.
	for _, headStart := range []time.Duration{50 * time.Millisecond, 2 * time.Second} {
		err = c.runSteps(ctx, c.steps(contents), headStart)
		if !isExpired(err) {
			break
		}
	}
	return err
}

// step is a write, and the object after it, which is nil after Delete.
type step[T handlers.Object] struct {
	name string
	want T
}

func (c checker[Item, T]) steps(contents []T) (steps []step[T]) {
	m := *document.ObjectMeta(c.object(rand.String(8), "red"))
	m.GenerateName, m.CreationTimestamp = c.prefix, metav1.Unix(1e9, 0)
	add := func(name string, content T) {
		obj := content.DeepCopyObject().(T)
		m.DeepCopyInto(document.ObjectMeta(obj))
		steps = append(steps, step[T]{name, obj})
	}
	setMetadata(&m, 3)
	if c.store.Update == nil {
		m.Finalizers = nil
	}
	add("Create", contents[0])
	if last := contents[len(contents)-1]; c.store.Update != nil {
		for _, content := range contents[1:] {
			add("an Update of spec and status", content)
		}
		setMetadata(&m, 4)
		add("an Update of the metadata", last)
		m.DeletionTimestamp, m.DeletionGracePeriodSeconds = new(metav1.Unix(2e9, 0)), new(int64(30))
		add("an Update that starts a deletion", last)
		m.Labels, m.Annotations = c.sample.GetLabels(), c.sample.GetAnnotations()
		m.Finalizers, m.OwnerReferences, m.ManagedFields = nil, nil, nil
		add("an Update that removes metadata", last)
	}
	if c.store.Delete != nil {
		steps = append(steps, step[T]{name: "Delete"})
	}
	return steps
}

// setMetadata sets the fields that an update can change to values that derive from n.
func setMetadata(m *metav1.ObjectMeta, n int) {
	value := "value" + strconv.Itoa(n)
	m.Generation, m.Finalizers = int64(n), []string{"pinnace.dev/z", "pinnace.dev/" + value}
	m.Labels = labels.Merge(m.Labels, labels.Set{colorLabel: value})
	m.Annotations = labels.Merge(m.Annotations, labels.Set{"note": value + " 'ü'\n"})
	m.OwnerReferences = []metav1.OwnerReference{
		{APIVersion: "v1", Kind: "ConfigMap", Name: value, UID: "1", Controller: new(true), BlockOwnerDeletion: new(true)},
	}
	m.ManagedFields = []metav1.ManagedFieldsEntry{{
		Manager: value, Operation: "Apply", APIVersion: "v1", Time: new(metav1.Unix(1e9, 0)), Subresource: "status",
		FieldsType: "FieldsV1", FieldsV1: metav1.NewFieldsV1(`{"f:status":{}}`),
	}}
}

func (c checker[Item, T]) runSteps(ctx context.Context, steps []step[T], headStart time.Duration) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	revision, err := c.served.GetCurrentResourceVersion(ctx)
	if err != nil {
		return fmt.Errorf("calling Revision: %w", err)
	}
	identity := steps[0].want
	watches := c.follow(ctx, identity, int64(revision))
	time.Sleep(headStart)
	change := handlers.Change[Item]{Revision: int64(revision)}
	for _, step := range steps {
		change, err = c.apply(ctx, change, step.want)
		if err == nil {
			err = c.checkReads(ctx, identity, change.New)
		}
		for i := 0; i < len(watches) && err == nil; i++ {
			err = watches[i].expect(ctx, change)
		}
		if err != nil {
			return fmt.Errorf("after %s: %w", step.name, err)
		}
	}
	return nil
}

// apply writes want, and returns the change that follows last. Its revision is the store's after the write.
func (c checker[Item, T]) apply(ctx context.Context, last handlers.Change[Item], want T) (change handlers.Change[Item], err error) {
	change = handlers.Change[Item]{Old: last.New, New: want, Revision: last.Revision + 1}
	var written T
	switch {
	case want == nil:
		err = c.delete(ctx, last.New)
	case last.New == nil:
		written, err = c.create(ctx, want)
	default:
		want.SetResourceVersion(T(last.New).GetResourceVersion())
		if compare[Item]("", T(last.New), want) == nil { // the server passes no update that changes nothing
			want.SetGeneration(want.GetGeneration() + 1)
		}
		written, err = c.store.Update(ctx, normalized[Item](want))
	}
	if err != nil {
		return change, fmt.Errorf("%w: %w", errRejected, err)
	}
	if written != nil {
		want.SetResourceVersion(written.GetResourceVersion())
		change.Revision = revisionOf(written)
	}
	if err := compare[Item]("the write", want, written); err != nil {
		return change, err
	}
	if change.Revision <= last.Revision {
		return change, fmt.Errorf("the resourceVersion is %q, but must exceed the revision before the write, %d", want.GetResourceVersion(), last.Revision)
	}
	if c.store.Revision == nil {
		return change, nil
	}
	least := change.Revision
	change.Revision, err = c.store.Revision(ctx)
	if err == nil && change.Revision < least {
		err = fmt.Errorf("the result of Revision is %d, but must include the write", change.Revision)
	}
	return change, err
}

// checkReads reads the object with the name of identity in every way. want is nil if it must be missing.
func (c checker[Item, T]) checkReads(ctx context.Context, identity, want T) error {
	got, err := c.get(ctx, identity)
	if storage.IsNotFound(err) {
		got = nil
	} else if err != nil {
		return fmt.Errorf("reading the object: %w", err)
	}
	if err := compare[Item]("a read of the object", want, got); err != nil {
		return err
	}
	for _, key := range []string{c.root, c.root + "/" + identity.GetNamespace(), c.key(identity)} {
		selector := labels.Everything()
		if want != nil && key == c.root { // a store that applies selectors must use the current labels
			selector = labels.SelectorFromSet(want.GetLabels())
		}
		objects, err := c.list(ctx, key, selecting(selector))
		if err != nil {
			return fmt.Errorf("calling List: %w", err)
		}
		var listed T
		if i := slices.IndexFunc(objects, func(obj T) bool { return id(obj) == id(identity) }); i >= 0 {
			listed = objects[i]
		}
		if err := compare[Item]("List", want, listed); err != nil {
			return err
		}
	}
	return nil
}

func compare[Item any, T handlers.Pointer[Item]](source string, want, got T) error {
	want, got = normalized[Item](want), normalized[Item](got)
	if equality.Semantic.DeepEqual(want, got) {
		return nil
	}
	return fmt.Errorf("%s returned another object; the store must keep all metadata, the spec and the status "+
		"(-written +returned):\n%s", source, diff.Diff(want, got))
}

// normalized returns a copy without the differences that a client cannot see, such as the order of keys in raw JSON.
func normalized[Item any, T handlers.Pointer[Item]](obj T) T {
	if obj == nil {
		return nil
	}
	copied := T(new(Item))
	var fields map[string]any
	data, err := json.Marshal(obj)
	if err == nil {
		err = json.Unmarshal(data, &fields)
	}
	if err == nil {
		data, err = json.Marshal(fields)
	}
	if err != nil || json.Unmarshal(data, copied) != nil {
		copied = obj.DeepCopyObject().(T) // the write reports an object that cannot be encoded
	}
	copied.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	return copied
}
