// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package namespace

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/storage"
	storageerr "k8s.io/apiserver/pkg/storage/errors"
	"k8s.io/apiserver/pkg/util/dryrun"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Delete implements two-phase deletion. The first request sets deletionTimestamp, the Terminating phase, and the garbage
// collection finalizers that the delete options require. Later requests change nothing until spec.finalizers is empty, and then
// delete the namespace like any other object.
//
// store must hold Namespaces. The bool result reports whether the namespace was removed. Errors are API status errors.
func Delete(ctx context.Context, store *genericregistry.Store, request strategy.DeleteRequest) (runtime.Object, bool, error) {
	obj, err := store.Get(ctx, request.Name, &metav1.GetOptions{})
	if err != nil {
		return nil, false, err
	}
	ns := obj.(*corev1.Namespace)
	// Add a UID precondition, so that the steps below cannot affect a new namespace with the same name.
	request.Options = withUID(request.Options, ns.UID)
	if err := checkPreconditions(store, ns, request.Options.Preconditions); err != nil {
		return nil, false, err
	}

	switch {
	case ns.DeletionTimestamp.IsZero():
		marked, err := markTerminating(ctx, store, request)
		return marked, false, err
	case len(ns.Spec.Finalizers) != 0:
		return ns, false, nil
	}
	return store.Delete(ctx, request.Name, request.Validate, request.Options)
}

// ShouldDeleteDuringUpdate reports whether an update completes a deletion. Both metadata.finalizers and
// spec.finalizers must be empty.
func ShouldDeleteDuringUpdate(ctx context.Context, key string, ns, existing *corev1.Namespace) bool {
	return len(ns.Spec.Finalizers) == 0 && genericregistry.ShouldDeleteDuringUpdate(ctx, key, ns, existing)
}

// withUID returns a copy of options with uid as a precondition. If the client has already set a UID precondition, it is kept.
func withUID(options *metav1.DeleteOptions, uid types.UID) *metav1.DeleteOptions {
	if options == nil {
		options = metav1.NewDeleteOptions(0)
	} else {
		options = options.DeepCopy()
	}
	if options.Preconditions == nil {
		options.Preconditions = &metav1.Preconditions{}
	}
	if options.Preconditions.UID == nil {
		options.Preconditions.UID = &uid
	}
	return options
}

func checkPreconditions(store *genericregistry.Store, ns *corev1.Namespace, want *metav1.Preconditions) error {
	conflict := func(field, want, got string) error {
		return apierrors.NewConflict(store.DefaultQualifiedResource, ns.Name,
			fmt.Errorf("Precondition failed: %s in precondition: %v, %s in object meta: %v", field, want, field, got)) //nolint:staticcheck // upstream's text, which clients see
	}
	if *want.UID != ns.UID {
		return conflict("UID", string(*want.UID), string(ns.UID))
	}
	if want.ResourceVersion != nil && *want.ResourceVersion != ns.ResourceVersion {
		return conflict("ResourceVersion", *want.ResourceVersion, ns.ResourceVersion)
	}
	return nil
}

// markTerminating performs the first phase of a deletion.
func markTerminating(ctx context.Context, store *genericregistry.Store, request strategy.DeleteRequest) (runtime.Object, error) {
	key, err := store.KeyFunc(ctx, request.Name)
	if err != nil {
		return nil, err
	}
	options := request.Options
	preconditions := &storage.Preconditions{UID: options.Preconditions.UID, ResourceVersion: options.Preconditions.ResourceVersion}
	update := storage.SimpleUpdate(func(existing runtime.Object) (runtime.Object, error) {
		ns := existing.(*corev1.Namespace)
		if err := request.Validate(ctx, ns); err != nil {
			return nil, err
		}
		if ns.DeletionTimestamp.IsZero() {
			now := metav1.NewTime(request.Clock.Now())
			ns.DeletionTimestamp = &now
		}
		ns.Status.Phase = corev1.NamespaceTerminating
		ns.Finalizers = garbageCollectionFinalizers(ns.Finalizers, options)
		return ns, nil
	})

	marked := store.NewFunc()
	err = store.Storage.GuaranteedUpdate(ctx, key, marked, false, preconditions, update, dryrun.IsDryRun(options.DryRun), nil)
	if err != nil {
		return nil, toStatusError(store, request.Name, err)
	}
	return marked, nil
}

// toStatusError converts a storage error to an API status error. Status errors, such as those from admission, pass
// through.
func toStatusError(store *genericregistry.Store, name string, err error) error {
	err = storageerr.InterpretGetError(err, store.DefaultQualifiedResource, name)
	err = storageerr.InterpretUpdateError(err, store.DefaultQualifiedResource, name)
	if _, ok := err.(*apierrors.StatusError); !ok { //nolint:errorlint // upstream also treats a wrapped status error as internal
		return apierrors.NewInternalError(err)
	}
	return err
}

// garbageCollectionFinalizers returns the finalizer list that the propagation policy in options requires. The Orphan and
// Foreground policies each have their own finalizer, and Background uses neither. Without a policy, the list is unchanged. The
// input slice is not modified.
func garbageCollectionFinalizers(finalizers []string, options *metav1.DeleteOptions) []string {
	hadOrphan := slices.Contains(finalizers, metav1.FinalizerOrphanDependents)
	hadForeground := slices.Contains(finalizers, metav1.FinalizerDeleteDependents)
	orphan, foreground := hadOrphan, hadForeground
	switch {
	case options.OrphanDependents != nil: //nolint:staticcheck // deprecated, and still sent by clients
		orphan = *options.OrphanDependents //nolint:staticcheck // see above
		foreground = !orphan
	case options.PropagationPolicy != nil:
		orphan = *options.PropagationPolicy == metav1.DeletePropagationOrphan
		foreground = *options.PropagationPolicy == metav1.DeletePropagationForeground
	}
	if orphan == hadOrphan && foreground == hadForeground {
		return finalizers
	}

	var kept []string
	for _, name := range finalizers {
		collector := name == metav1.FinalizerOrphanDependents || name == metav1.FinalizerDeleteDependents
		if !collector && !slices.Contains(kept, name) {
			kept = append(kept, name)
		}
	}
	if orphan {
		kept = append(kept, metav1.FinalizerOrphanDependents)
	}
	if foreground {
		kept = append(kept, metav1.FinalizerDeleteDependents)
	}
	return kept
}
