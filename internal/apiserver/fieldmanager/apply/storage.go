// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"reflect"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	pinnacestorage "github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/kube/document"
)

// WithoutNeedlessPruning wraps a storage decorator. Other decorators should be inside it, so that they see complete managedFields.
func WithoutNeedlessPruning(decorate generic.StorageDecorator) generic.StorageDecorator {
	return pinnacestorage.Wrap(decorate, func(s storage.Interface) storage.Interface { return applyStorage{s} })
}

type applyStorage struct{ storage.Interface }

func (s applyStorage) GuaranteedUpdate(
	ctx context.Context, key string, destination runtime.Object, ignoreNotFound bool, preconditions *storage.Preconditions, update storage.UpdateFunc,
	cached runtime.Object,
) error {
	if r := requestFrom(ctx); r != nil && reflect.TypeOf(destination) == r.Type {
		next := update
		update = func(stored runtime.Object, response storage.ResponseMeta) (runtime.Object, *uint64, error) {
			r.hideKeptFields(document.ObjectMeta(stored))
			defer r.restoreFields()
			return next(stored, response)
		}
	}
	return s.Interface.GuaranteedUpdate(ctx, key, destination, ignoreNotFound, preconditions, update, cached)
}

// Get serves dry runs, which update what they read, and never call GuaranteedUpdate. GitOps tools send one in each cycle.
func (s applyStorage) Get(ctx context.Context, key string, options storage.GetOptions, object runtime.Object) error {
	if err := s.Interface.Get(ctx, key, options, object); err != nil {
		return err
	}
	if r := requestFrom(ctx); r != nil && r.dryRun && reflect.TypeOf(object) == r.Type {
		r.hideKeptFields(document.ObjectMeta(object))
	}
	return nil
}

// hideKeptFields empties the manager's entry if the configuration still has all its fields. The field manager then has nothing to
// prune, and replaces the entry as usual.
func (r *request) hideKeptFields(stored *metav1.ObjectMeta) {
	entries := stored.ManagedFields
	own := slices.IndexFunc(entries, func(e metav1.ManagedFieldsEntry) bool {
		return e.Operation == metav1.ManagedFieldsOperationApply && e.Manager == r.manager && e.Subresource == r.Subresource
	})
	if own < 0 || !r.keeps(entries[own]) {
		return
	}
	stored.ManagedFields = slices.Clone(entries)
	stored.ManagedFields[own].FieldsV1 = nil
	r.restore = func() { stored.ManagedFields = entries }
}

// keeps reports whether the manager will still own every field of its entry.
func (r *request) keeps(entry metav1.ManagedFieldsEntry) bool {
	var before fieldpath.Set
	if entry.APIVersion != r.Version.String() || entry.FieldsV1 == nil || before.FromJSON(entry.FieldsV1.GetRawReader()) != nil {
		return false
	}
	configuration, err := r.Converter.ObjectToTyped(r.configuration)
	if err != nil {
		return false
	}
	after, err := configuration.ToFieldSet()
	if err != nil {
		return false
	}
	if r.Reset != nil {
		after = after.RecursiveDifference(r.Reset)
	}
	return before.Difference(after).Empty()
}

func (r *request) restoreFields() {
	if r.restore != nil {
		r.restore()
		r.restore = nil
	}
}
