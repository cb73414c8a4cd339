// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"bytes"
	"context"
	"fmt"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apiserver/pkg/storage"
)

// encode returns the JSON of an object without its kind.
func encode[Item any, T Pointer[Item]](obj T) ([]byte, error) {
	copied := *obj
	clearKind(T(&copied))
	return json.Marshal(&copied)
}

// write passes a copy of obj to Create or Update, and sets out to the result. The copy is decoded from JSON, so a store
// gets only what clients can send back, for example no fractions of seconds.
func (a *adapter[Item, T]) write(
	ctx context.Context, method func(context.Context, *Item) (*Item, error), data []byte, out runtime.Object,
) error {
	obj := new(Item)
	if err := json.Unmarshal(data, obj); err != nil {
		return err
	}
	a.setKind(obj)
	written, err := call(ctx, func() (T, error) { return method(ctx, obj) })
	if err == nil {
		written, err = a.adopt(ctx, written)
	}
	if err != nil {
		return err
	}
	return convert(a.config.Scheme, written, out)
}

// checkSize keeps patches from growing an object until no request can replace it.
func (a *adapter[Item, T]) checkSize(data []byte) error {
	if a.maxBytes == 0 || int64(len(data)) <= a.maxBytes {
		return nil
	}
	message := fmt.Sprintf("the object has %d bytes, and the limit is %d", len(data), a.maxBytes)
	return apierrors.NewRequestEntityTooLargeError(message)
}

// needsUpdate rejects a request that could be finished only by an update.
func (a *adapter[Item, T]) needsUpdate() error {
	return failure(http.StatusUnprocessableEntity, metav1.StatusReasonInvalid, fmt.Sprintf(
		"%s cannot be updated, so they support neither finalizers nor foreground or orphan deletion", a.resource))
}

// lostRace reports whether err can mean that another request wrote first.
func lostRace(err error) bool {
	return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) || apierrors.IsNotFound(err)
}

// Create implements storage.Interface.
func (a *adapter[Item, T]) Create(ctx context.Context, key string, hub, out runtime.Object, _ uint64) error {
	obj, err := a.fromHub(hub)
	if err != nil {
		return err
	}
	if obj.GetResourceVersion() != "" {
		return apierrors.NewBadRequest(storage.ErrResourceVersionSetOnCreate.Error())
	}
	if a.store.Update == nil && len(obj.GetFinalizers()) > 0 {
		return a.needsUpdate()
	}
	if !a.parse(key).isText() {
		return apierrors.NewBadRequest("a name must be UTF-8 without NUL characters")
	}
	data, err := encode[Item](obj)
	if err == nil {
		err = a.checkSize(data)
	}
	if err != nil {
		return err
	}
	if err = a.write(ctx, a.store.Create, data, out); apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
		return storage.NewKeyExistsError(key, 0)
	}
	return err
}

// retry calls attempt with the stored object, which is nil if there is none, until no other write comes in between. If
// the object has not changed, a conflict has another reason, and the client gets it.
func (a *adapter[Item, T]) retry(ctx context.Context, key string, attempt func(T) (raced bool, _ error)) error {
	var conflict error
	for tried := ""; ; {
		old, err := a.current(ctx, key)
		if err != nil {
			return err
		}
		version := ""
		if old != nil {
			version = old.GetResourceVersion()
		}
		if conflict != nil && (version == tried || ctx.Err() != nil) {
			return a.naming(key, conflict)
		}
		raced, err := attempt(old)
		if !raced {
			return err
		}
		tried, conflict = version, err
	}
}

// naming adds the object's name to a store's conflict.
func (a *adapter[Item, T]) naming(key string, err error) error {
	if apierrors.IsConflict(err) {
		return apierrors.NewConflict(a.resource, a.parse(key).Name, err)
	}
	return err
}

// GuaranteedUpdate implements storage.Interface.
func (a *adapter[Item, T]) GuaranteedUpdate(
	ctx context.Context, key string, out runtime.Object, ignoreNotFound bool, preconditions *storage.Preconditions,
	update storage.UpdateFunc, _ runtime.Object,
) error {
	if a.store.Update == nil {
		return a.needsUpdate()
	}
	return a.retry(ctx, key, func(old T) (bool, error) {
		if old == nil && !ignoreNotFound {
			return false, storage.NewKeyNotFoundError(key, 0)
		} else if old == nil {
			old = new(Item)
		}
		if err := preconditions.Check(key, old); err != nil {
			return false, err
		}
		version, _ := a.Versioner().ObjectResourceVersion(old) // adopt has checked it
		hub := a.newHub()
		if version != 0 {
			if err := convert(a.config.Scheme, old.DeepCopyObject(), hub); err != nil {
				return false, err
			}
		}
		updated, _, err := update(hub, storage.ResponseMeta{ResourceVersion: version})
		if err != nil {
			return false, err
		}
		updated.(Object).SetResourceVersion(old.GetResourceVersion())
		if version == 0 {
			err := a.Create(ctx, key, updated, out, 0)
			return storage.IsExist(err), err
		}
		return a.replace(ctx, old, updated, out)
	})
}

// replace skips a write that changes nothing, so that controllers do not wake each other forever.
func (a *adapter[Item, T]) replace(ctx context.Context, old T, hub, out runtime.Object) (raced bool, _ error) {
	updated, err := a.fromHub(hub)
	if err != nil {
		return false, err
	}
	before, err := encode[Item](old)
	if err != nil {
		return false, err
	}
	after, err := encode[Item](updated)
	if err != nil {
		return false, err
	}
	if bytes.Equal(before, after) && !wasConverted(old) {
		return false, convert(a.config.Scheme, old, out)
	}
	// It must remain possible to delete an object, and to remove its finalizers.
	deletes := old.GetDeletionTimestamp() == nil && updated.GetDeletionTimestamp() != nil
	shrinks := len(after) <= len(before) || len(updated.GetFinalizers()) < len(old.GetFinalizers())
	if err := a.checkSize(after); err != nil && !deletes && !shrinks {
		return false, err
	}
	err = a.write(ctx, a.store.Update, after, out)
	return lostRace(err), err
}

// Delete implements storage.Interface.
func (a *adapter[Item, T]) Delete(
	ctx context.Context, key string, out runtime.Object, preconditions *storage.Preconditions,
	validate storage.ValidateObjectFunc, _ runtime.Object, opts storage.DeleteOptions,
) error {
	// The first kind of request skips admission. The second is an update that removes the last finalizer.
	if opts.ExpectTransformOrDecodeError || a.store.Delete == nil {
		return apierrors.NewMethodNotSupported(a.resource, "this deletion")
	}
	return a.retry(ctx, key, func(old T) (bool, error) {
		if old == nil {
			return false, storage.NewKeyNotFoundError(key, 0)
		}
		if err := preconditions.Check(key, old); err != nil {
			return false, err
		}
		hub, err := a.toHub(old.DeepCopyObject().(T))
		if err != nil {
			return false, err
		}
		if err := validate(ctx, hub); err != nil {
			return false, err
		}
		if err := convert(a.config.Scheme, hub, out); err != nil {
			return false, err
		}
		a.setKind(old)
		_, err = call(ctx, func() (T, error) { return nil, a.store.Delete(ctx, old) })
		return lostRace(err), err
	})
}
