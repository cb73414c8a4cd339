// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package leftovers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
)

// Decorate guards the storage of the given namespaced resources. It must wrap every decorator that signs objects.
func (g Guard) Decorate(decorate generic.StorageDecorator, plurals map[string]bool) generic.StorageDecorator {
	return storageargs.Wrap(decorate, func(args storageargs.Args, s storage.Interface) storage.Interface {
		if !plurals[args.Config.GroupResource.Resource] {
			return s
		}
		return guardedStorage{Interface: s, guard: g, resource: args.Config.GroupResource, newObject: args.New}
	})
}

// guardedStorage needs no Delete method, because the registry calls Get or GuaranteedUpdate first. Dry runs only call Get.
type guardedStorage struct {
	storage.Interface
	guard     Guard
	resource  schema.GroupResource
	newObject func() runtime.Object
}

// check returns a Forbidden error if the request may not reach the object.
func (s guardedStorage) check(ctx context.Context, obj runtime.Object) error {
	a, object := s.guard.accessOf(ctx), obj.(metav1.Object)
	if a == nil {
		return nil
	}
	if hidden, err := a.hides(object.GetCreationTimestamp().Time); !hidden {
		return err
	}
	return apierrors.NewForbidden(s.resource, object.GetName(), errors.New(s.explain(object)))
}

func (s guardedStorage) explain(object metav1.Object) string {
	return "it is left from an earlier namespace of this name, or was restored into a new one. " +
		"A user with cluster-wide access can delete it, or give it to this namespace with: " +
		KeepCommand(object.GetNamespace(), s.resource.String()+"/"+object.GetName())
}

// Get implements storage.Interface.
func (s guardedStorage) Get(ctx context.Context, key string, opts storage.GetOptions, out runtime.Object) error {
	if err := s.Interface.Get(ctx, key, opts, out); err != nil {
		return err
	}
	err := s.check(ctx, out)
	if err == nil {
		return nil
	}
	if err := runtime.SetZeroValue(out); err != nil {
		return err
	}
	// The dry run of a creation only asks whether the name is taken, and takes any error for "no".
	if info, _ := request.RequestInfoFrom(ctx); info.Verb == "create" && info.Resource == s.resource.Resource && info.Subresource == "" {
		return nil
	}
	return err
}

// Create implements storage.Interface.
func (s guardedStorage) Create(ctx context.Context, key string, obj, out runtime.Object, ttl uint64) error {
	object := obj.(metav1.Object)
	if err := s.prepareCreation(ctx, object); err != nil {
		return err
	}
	err := s.Interface.Create(ctx, key, obj, out, ttl)
	if !storage.IsExist(err) {
		return err
	}
	existing := s.newObject()
	if s.Interface.Get(ctx, key, storage.GetOptions{}, existing) != nil || !apierrors.IsForbidden(s.check(ctx, existing)) {
		return err
	}
	taken := apierrors.NewAlreadyExists(s.resource, object.GetName())
	taken.ErrStatus.Message += ": " + s.explain(object)
	return taken
}

// prepareCreation dates an object by the clock that dates its namespace. It changes nothing if the clocks agree.
func (s guardedStorage) prepareCreation(ctx context.Context, object metav1.Object) error {
	if _, err := takeKeepRequest(object); err != nil {
		return err
	}
	earliest, err := s.guard.earliest(ctx, s.guard.activeNamespace(object.GetNamespace()))
	if err != nil {
		return err
	}
	// The kube-apiserver that has created the namespace can have another clock than the one that has responded last.
	if created := object.GetCreationTimestamp(); !created.IsZero() {
		object.SetCreationTimestamp(metav1.NewTime(later(created.Add(s.guard.ClockOffset()), earliest)))
	}
	return nil
}

// GuaranteedUpdate implements storage.Interface.
func (s guardedStorage) GuaranteedUpdate(ctx context.Context, key string, out runtime.Object, ignoreNotFound bool,
	preconditions *storage.Preconditions, update storage.UpdateFunc, cached runtime.Object) error {
	var kept bool
	guarded := func(existing runtime.Object, meta storage.ResponseMeta) (runtime.Object, *uint64, error) {
		if err := s.check(ctx, existing); err != nil {
			return nil, nil, err
		}
		creating := existing.(metav1.Object).GetResourceVersion() == ""
		updated, ttl, err := update(existing, meta)
		if err != nil {
			return nil, nil, err
		}
		if creating {
			return updated, ttl, s.prepareCreation(ctx, updated.(metav1.Object))
		}
		kept, err = s.keep(ctx, updated.(metav1.Object))
		return updated, ttl, err
	}
	err := s.Interface.GuaranteedUpdate(ctx, key, out, ignoreNotFound, preconditions, guarded, cached)
	// A precondition fails before the update is called, and its error quotes the object.
	if storage.IsInvalidObj(err) {
		return cmp.Or(s.Get(ctx, key, storage.GetOptions{IgnoreNotFound: true}, out), err)
	}
	if err != nil || !kept {
		return err
	}
	return s.confirmKept(ctx, key, out.(metav1.Object))
}

// keep renews the creation time of a leftover if the write asks for that, and reports whether it did. Only a user with
// cluster-wide access gets this far with a leftover.
func (s guardedStorage) keep(ctx context.Context, object metav1.Object) (bool, error) {
	requested, err := takeKeepRequest(object)
	if info, found := request.RequestInfoFrom(ctx); !requested || !found || info.Subresource != "" {
		return false, err
	}
	namespace, err := GetNamespace(ctx, s.guard.Client, object.GetNamespace())
	if err != nil {
		return false, unavailable(err)
	}
	if namespace == nil {
		return false, apierrors.NewBadRequest(fmt.Sprintf("cannot keep the object in namespace %q, which does not exist: create it first", object.GetNamespace()))
	}
	earliest, err := s.guard.earliest(ctx, namespace)
	if created := object.GetCreationTimestamp().Time; err != nil || created.IsZero() || !created.Before(earliest) {
		return false, err
	}
	object.SetCreationTimestamp(metav1.NewTime(later(s.guard.now(), earliest)))
	return true, nil
}

// confirmKept reads a kept object again, because a custom server's own store may never update a creation time.
func (s guardedStorage) confirmKept(ctx context.Context, key string, written metav1.Object) error {
	stored := s.newObject()
	if err := s.Interface.Get(ctx, key, storage.GetOptions{}, stored); err != nil {
		return err
	}
	earliest, err := s.guard.earliest(ctx, s.guard.activeNamespace(written.GetNamespace()))
	if err == nil && stored.(metav1.Object).GetCreationTimestamp().Time.Before(earliest) {
		return apierrors.NewBadRequest("cannot keep the object, because its store does not update metadata.creationTimestamp: delete it, and create it again")
	}
	return err
}

// takeKeepRequest removes the annotation, and reports whether it was there. If it were stored, it would apply to the next
// namespace too.
func takeKeepRequest(object metav1.Object) (bool, error) {
	value, found := object.GetAnnotations()[KeepAnnotation]
	if !found {
		return false, nil
	}
	if value != "true" {
		return false, apierrors.NewBadRequest(fmt.Sprintf(`annotation %s must be "true", not %.64q`, KeepAnnotation, value))
	}
	annotations := maps.Clone(object.GetAnnotations())
	delete(annotations, KeepAnnotation)
	object.SetAnnotations(annotations)
	return true, nil
}
