// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"errors"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
)

// withSigning wraps the storage of the sources in a signingStorage.
func (p *Projector) withSigning(decorate generic.StorageDecorator) generic.StorageDecorator {
	return storageargs.Wrap(decorate, func(args storageargs.Args, s storage.Interface) storage.Interface {
		if args.Config.GroupResource == p.sources.resource.GroupResource() {
			return signingStorage{Interface: s, Projector: p}
		}
		return s
	})
}

// signingStorage maintains the signed record annotation, the finalizer and the first conditions of a source DaemonSet. Mutating
// admission cannot do this: it runs before the UID and generation are assigned, cannot change the status or an object that is
// being deleted, and would return valid signatures in dry runs.
type signingStorage struct {
	storage.Interface
	*Projector
}

// Create implements storage.Interface.
func (s signingStorage) Create(ctx context.Context, key string, obj, out runtime.Object, ttl uint64) error {
	source := obj.(*appsv1.DaemonSet).DeepCopy()
	if err := s.prepareWrite(ctx, source, &appsv1.DaemonSet{}); err != nil {
		return err
	}
	if err := s.Interface.Create(ctx, key, source, out, ttl); err != nil {
		return err
	}
	requestStateFrom(ctx).noteWrite(s.Interface, key, out.(*appsv1.DaemonSet))
	return nil
}

// GuaranteedUpdate implements storage.Interface.
func (s signingStorage) GuaranteedUpdate(ctx context.Context, key string, out runtime.Object, ignoreNotFound bool,
	preconditions *storage.Preconditions, update storage.UpdateFunc, cached runtime.Object) error {
	updateAndSign := func(existing runtime.Object, meta storage.ResponseMeta) (runtime.Object, *uint64, error) {
		old := existing.(*appsv1.DaemonSet).DeepCopy() // copy it, because update modifies the object in place on deletion
		updated, ttl, err := update(existing, meta)
		if err != nil {
			return nil, nil, err
		}
		source := updated.(*appsv1.DaemonSet).DeepCopy()
		if isController(ctx) && s.namespaces.has(source.Namespace) {
			return controllerWrite(source, old), ttl, nil
		}
		return source, ttl, s.prepareWrite(ctx, source, old)
	}
	if err := s.Interface.GuaranteedUpdate(ctx, key, out, ignoreNotFound, preconditions, updateAndSign, cached); err != nil {
		return err
	}
	requestStateFrom(ctx).noteWrite(s.Interface, key, out.(*appsv1.DaemonSet))
	return nil
}

func isController(ctx context.Context) bool {
	info, hasInfo := request.RequestInfoFrom(ctx)
	return hasInfo && info.Subresource == "status" && requestctx.HasServerUser(ctx)
}

// controllerWrite updates the stored object with only the fields that the projection controller manages. This stops mutating
// admission from changing other fields with the controller's permissions. The controller has already signed the record.
func controllerWrite(source, old *appsv1.DaemonSet) *appsv1.DaemonSet {
	old.Status, old.ManagedFields = source.Status, source.ManagedFields
	copyAnnotation(old, source, recordAnnotation)
	if old.DeletionTimestamp != nil && !slices.Contains(source.Finalizers, finalizer) {
		removeFinalizer(old)
	}
	shrinkToFit(old)
	return old
}

// prepareWrite completes a source before it is stored. On creation, old is empty.
func (s signingStorage) prepareWrite(ctx context.Context, source, old *appsv1.DaemonSet) error {
	deleting := source.DeletionTimestamp != nil
	adopting := requestsAdoption(source, old)
	if !s.namespaces.has(source.Namespace) {
		if !deleting && (source.Generation != old.Generation || adopting || hasOtherController(source)) {
			setNotEnabled(source)
		}
		return nil
	}
	before, errBefore := s.key.revision(old)
	after, errAfter := s.key.revision(source)
	if err := errors.Join(errBefore, errAfter); err != nil {
		return err
	}
	changed := before != after || !s.key.sameAnnotations(source, old)
	if !deleting && (changed || adopting || findCondition(&source.Status, conditionReady) == nil) {
		setPending(&source.Status)
	}
	if changed && !apiequality.Semantic.DeepEqual(source.Spec.Template, old.Spec.Template) {
		source.Status.UpdatedNumberScheduled = 0
	}
	if err := s.updateRecord(ctx, source, old, changed); err != nil {
		return err
	}
	return checkSize(source, old)
}

// updateRecord signs the source DaemonSet after permissionCheck admits a write. On creation, the old object is empty. changed
// is true if the revision or the annotations differ, which takes the native permission even through /status.
func (s signingStorage) updateRecord(ctx context.Context, source, old *appsv1.DaemonSet, changed bool) (err error) {
	deleting := source.DeletionTimestamp != nil
	adopting := requestsAdoption(source, old) && !deleting
	exported := source.Annotations[recordAnnotation]
	delete(source.Annotations, adoptAnnotation)
	delete(source.Annotations, recordAnnotation)

	r, valid := s.key.verify(old)
	mutated := r.Mutated || source.Generation != old.Generation
	switch {
	case adopting:
		if r, err = s.adoptionRecord(ctx, source, r); err != nil {
			return err
		}
	case old.UID == "":
		if r.Restored, err = s.restoredID(ctx, source, exported); err != nil {
			return err
		}
	case !valid:
		// The stored object has no valid signature. Leave it unsigned, because signing would also authorize stored fields that no
		// permission check has covered.
		return nil
	case deleting:
		r.setDeletion(propagationPolicy(source))
	}
	r.Mutated = mutated
	if adopting || changed {
		r.Annotations = s.key.annotationsID(source.Annotations)
	}
	if adopting || old.UID == "" {
		namespace, err := s.getNamespace(ctx, source.Namespace)
		if err != nil {
			return apierrors.NewServiceUnavailable(err.Error())
		}
		r.Namespace = s.key.namespaceID(namespace)
	}
	if !deleting && !slices.Contains(source.Finalizers, finalizer) {
		source.Finalizers = append(source.Finalizers, finalizer)
	}
	if err := s.checkAnnotationsSize(source); err != nil && !deleting {
		return err
	}
	// This saves the controller a write. An earlier pending revision stays, because it may be on its way to the copy.
	if r.Pending == "" && (changed || adopting) && !deleting {
		if r.Pending, err = s.acceptedRevision(ctx, source, r); err != nil {
			return err
		}
	}
	return s.key.sign(source, r)
}

// acceptedRevision returns the revision for a source's copy if that is new and has passed the request's dry run, and otherwise "".
func (s signingStorage) acceptedRevision(ctx context.Context, source *appsv1.DaemonSet, r record) (string, error) {
	revision, err := s.key.copyRevision(source, r)
	if _, accepted := requestStateFrom(ctx).accepted.Load(revision); !accepted || revision == r.Applied {
		return "", err
	}
	return revision, err
}

// adoptionRecord returns a record that allows the existing native DaemonSet to be overwritten. The record applies only to that
// DaemonSet's current UID and generation, so restoring it from a backup cannot overwrite a newer DaemonSet. The previous argument
// is the source's current record, which may be empty.
func (s signingStorage) adoptionRecord(ctx context.Context, source *appsv1.DaemonSet, previous record) (record, error) {
	native, err := s.getNative(ctx, source.Namespace, source.Name)
	if err != nil {
		return record{}, apierrors.NewServiceUnavailable(fmt.Sprintf("reading the native DaemonSet to adopt: %v", err))
	}
	if native != nil && previous.owns(source, native) {
		return previous, nil
	}
	// The request's first read counts, because a DaemonSet that appears later has not passed admission.
	first, _ := requestStateFrom(ctx).adopted.LoadOrStore(source.Name, native)
	if native = first.(*appsv1.DaemonSet); native == nil {
		return record{Pending: previous.Pending}, nil // keep Pending, in case the controller is creating the copy
	}
	if owner := metav1.GetControllerOf(native); owner != nil {
		return record{}, apierrors.NewBadRequest(fmt.Sprintf("cannot adopt the native DaemonSet: it is controlled by %s %q", owner.Kind, owner.Name))
	}
	for _, owner := range native.OwnerReferences {
		warning.AddWarning(ctx, "", fmt.Sprintf("adoption removes the owner %s %q from the native DaemonSet", owner.Kind, owner.Name))
	}
	return record{Adopting: true, CopyUID: native.UID, CopyGeneration: native.Generation}, nil
}

// checkAnnotationsSize rejects annotations that leave no space for the record. An oversized object could not be updated again.
func (s signingStorage) checkAnnotationsSize(source *appsv1.DaemonSet) error {
	const limit = validation.TotalAnnotationSizeLimitB - maxRecordSize
	size := 0
	for key, value := range source.Annotations {
		size += len(key) + len(value)
	}
	if size <= limit {
		return nil
	}
	return apierrors.NewInvalid(schema.GroupKind{Group: s.sources.resource.Group, Kind: "DaemonSet"}, source.Name,
		field.ErrorList{field.TooLong(field.NewPath("metadata", "annotations"), "", limit)})
}

func propagationPolicy(source *appsv1.DaemonSet) metav1.DeletionPropagation {
	switch {
	case slices.Contains(source.Finalizers, metav1.FinalizerOrphanDependents):
		return metav1.DeletePropagationOrphan
	case slices.Contains(source.Finalizers, metav1.FinalizerDeleteDependents):
		return metav1.DeletePropagationForeground
	default:
		return metav1.DeletePropagationBackground
	}
}
