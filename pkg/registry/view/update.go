// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"context"
	"errors"
	"reflect"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/kube/document"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

var (
	errReveals      = errors.New("the update would reveal fields that are hidden from you")
	errChanges      = errors.New("the update would change fields that are hidden from you")
	errErases       = errors.New("the update would erase fields that are hidden from you; use an API version that has all fields")
	errHidesAndAdds = errors.New("the update hides the object from you and also sets new fields; set those in an earlier update")
)

// update is one request to update an object. The patch, the field manager and mutating admission work on the user's view, so
// nothing that they report depends on hidden data. The strategy and validating admission work on whole objects, so that every
// stored object is valid; see messages.go for what they report.
type update[T strategy.Object] struct {
	rest.UpdatedObjectInfo
	store    *Store[T]
	shape    shape
	name     string
	admit    rest.ValidateObjectUpdateFunc
	warnings heldWarnings
	attempt[T]
}

// attempt is the state that starts again if the store retries after a concurrent write.
type attempt[T strategy.Object] struct {
	// old is the stored object. It is visible unless the update creates the object.
	old projection[T]
	// sent is the requested object, and merged adds the hidden fields of the stored one. They are valid if hasMerged is set.
	sent, merged         T
	hasMerged, validated bool
	// ignored is set if the request has a value for a hidden field.
	ignored bool
}

// UpdatedObject implements rest.UpdatedObjectInfo.
func (u *update[T]) UpdatedObject(ctx context.Context, stored runtime.Object) (runtime.Object, error) {
	u.attempt = attempt[T]{}
	u.warnings.setClosed(false)
	if !exists(stored.(T)) {
		return u.UpdatedObjectInfo.UpdatedObject(ctx, stored)
	}
	v := u.store.view
	old, err := v.project(ctx, clone(stored.(T)))
	if err != nil {
		return nil, err
	}
	if !old.visible {
		return nil, apierrors.NewNotFound(u.store.DefaultQualifiedResource, u.name)
	}
	shown := v.response(ctx, old)
	obj, err := u.UpdatedObjectInfo.UpdatedObject(ctx, clone(shown))
	if err != nil {
		return nil, err
	}
	u.old, u.sent = old, obj.(T)
	sent := clone(u.sent)
	keepLastApplied(sent, shown, old.seen)
	if u.merged, err = u.merge(ctx, sent, shown); err != nil {
		return nil, err
	}
	u.hasMerged = true
	u.warnings.setClosed(old.partial)
	return clone(u.merged), nil
}

// merge returns sent with the stored value of every field that is hidden before or after the update. The second case covers the
// hidden fields that are not set yet.
func (u *update[T]) merge(ctx context.Context, sent, shown T) (T, error) {
	v := u.store.view
	var none T
	c := converter[T]{like: sent}
	if document.OriginOf(sent) == nil {
		c.like = u.old.whole
	}
	merged := sent
	if u.old.partial {
		var m merger
		tree := m.restore(u.shape, c.tree(u.old.whole), c.tree(sent), c.tree(u.old.seen))
		if m.err != nil {
			return none, u.forbidden(m.err)
		}
		merged, u.ignored = c.object(tree), m.ignored
		merged.SetManagedFields(sent.GetManagedFields())
	}
	project := v.project
	if !fitsGoType(merged) {
		project = v.call // validation must reject the value, which would look like a field that the Go type lacks
	}
	after, err := project(ctx, merged)
	if err != nil {
		return merged, err
	}
	hidesFieldsAfter := after.visible && after.partial
	if !u.old.partial && !hidesFieldsAfter {
		return merged, nil
	}
	if hidesFieldsAfter {
		m := merger{viewIsOfWanted: true}
		wanted := c.tree(merged)
		if tree := m.restore(u.shape, c.tree(u.old.whole), wanted, c.tree(after.seen)); !reflect.DeepEqual(tree, wanted) {
			merged, u.ignored = c.object(tree), true
		}
	}
	writable := merged
	if after.visible {
		writable = after.seen
	}
	merged.SetManagedFields(v.mergeManagedFields(u.old.whole, shown, sent, writable, merged))
	return merged, c.err
}

// validate is the store's last step before it writes obj.
func (u *update[T]) validate(ctx context.Context, obj, old runtime.Object) error {
	u.validated = true
	after, err := u.store.view.project(ctx, obj.(T))
	if err != nil {
		return err
	}
	if err := u.checkResult(ctx, after); err != nil || u.admit == nil {
		return err
	}
	if err = u.admit(ctx, obj, old); err == nil || !u.old.partial {
		return err
	}
	return u.store.visibleDenial(ctx, u.name, err, func(ctx context.Context) error {
		if !after.visible {
			return nil
		}
		return u.admit(ctx, u.store.view.response(ctx, after), u.store.view.response(ctx, u.old))
	})
}

// checkResult looks at the object that the strategy produced. Its view can differ from that of the merged object: a user could
// send a status that makes a field visible, knowing that the strategy discards the status.
func (u *update[T]) checkResult(ctx context.Context, after projection[T]) error {
	if !u.old.partial && !after.partial {
		return nil
	}
	c := converter[T]{like: after.whole}
	stored, before := c.tree(u.old.whole), c.tree(u.old.seen)
	if after.visible && u.shape.reveals(stored, before, c.tree(after.seen)) {
		return u.forbidden(errReveals)
	}
	// A kind with a CRD schema is pruned to the version of the request after the merge.
	if document.OriginOf(u.old.whole) != nil && u.shape.erases(stored, before, c.tree(after.whole)) {
		return u.forbidden(errErases)
	}
	if !after.visible {
		// A hidden object does not show which of its new fields the user may set, so ask for the view of those alone.
		applied, ok := lastApplied(u.old.whole)
		result := clone(after.whole)
		setLastApplied(result, applied, ok)
		tree, count := withAdditions(stored, c.tree(result))
		var err error
		if after, err = u.store.view.project(ctx, c.object(tree)); err != nil {
			return err
		}
		if !after.visible && count > 1 {
			return u.forbidden(errHidesAndAdds)
		}
	}
	if after.visible && u.shape.changesHidden(stored, c.tree(u.merged), c.tree(after.whole), c.tree(after.seen)) {
		return u.forbidden(errChanges)
	}
	return c.err
}

func (u *update[T]) forbidden(reason error) error {
	return apierrors.NewForbidden(u.store.DefaultQualifiedResource, u.name, reason)
}

// converter converts between objects and JSON trees without managedFields. It retains the first error.
type converter[T strategy.Object] struct {
	// like decides how trees are decoded. See document.FromTree.
	like T
	err  error
}

func (c *converter[T]) tree(obj T) any {
	obj = clone(obj)
	obj.SetManagedFields(nil)
	tree, err := document.ToTree(obj)
	c.fail(err)
	return tree
}

func (c *converter[T]) object(tree any) T {
	obj := empty[T]()
	fields, _ := tree.(map[string]any)
	c.fail(document.FromTree(fields, c.like, obj))
	return obj
}

// fail does not retain the text of err, which can quote a hidden value.
func (c *converter[T]) fail(err error) {
	if err != nil {
		c.err = apierrors.NewBadRequest("the object cannot be combined with its hidden fields")
	}
}
