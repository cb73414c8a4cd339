// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy

import (
	"context"
	"reflect"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// WithoutStatus wraps the strategy of the main endpoint so that the status in requests is ignored. The wrapped strategy runs
// after the status is reset, so it can set an initial status. T must have a Status field.
func WithoutStatus[T Object](next Interface[T]) Interface[T] { return withoutStatus[T]{next} }

type withoutStatus[T Object] struct{ Interface[T] }

func (s withoutStatus[T]) PrepareForCreate(ctx context.Context, obj T) {
	structField(obj, "Status").SetZero()
	s.Interface.PrepareForCreate(ctx, obj)
}

func (s withoutStatus[T]) PrepareForUpdate(ctx context.Context, obj, old T) {
	// Copy the status, so that the wrapped strategy can modify the new object without affecting the old object.
	structField(obj, "Status").Set(structField(old.DeepCopyObject(), "Status"))
	s.Interface.PrepareForUpdate(ctx, obj, old)
}

// OnlyStatus extends the strategy of /status to ignore every change outside the status. T must have a Status field.
func OnlyStatus[T Object](next Interface[T]) Interface[T] { return onlyStatus[T]{next} }

type onlyStatus[T Object] struct{ Interface[T] }

func (s onlyStatus[T]) PrepareForUpdate(ctx context.Context, obj, old T) {
	updated := old.DeepCopyObject().(T)
	structField(updated, "Status").Set(structField(obj, "Status"))
	// Keep the resourceVersion and managedFields that the store and the field manager have set for this request.
	updated.SetResourceVersion(obj.GetResourceVersion())
	updated.SetManagedFields(obj.GetManagedFields())
	// Keep the request's UID, so that validation rejects a request meant for an earlier object with the same name.
	updated.SetUID(obj.GetUID())
	reflect.ValueOf(obj).Elem().Set(reflect.ValueOf(updated).Elem())
	s.Interface.PrepareForUpdate(ctx, obj, old)
}

// WithConditions extends the strategy of /status to validate status.conditions when they change.
func WithConditions[T Object](next Interface[T], conditions func(T) []metav1.Condition) Interface[T] {
	return withConditions[T]{next, conditions}
}

type withConditions[T Object] struct {
	Interface[T]
	conditions func(T) []metav1.Condition
}

func (s withConditions[T]) ValidateUpdate(ctx context.Context, obj, old T) field.ErrorList {
	errs := s.Interface.ValidateUpdate(ctx, obj, old)
	if equality.Semantic.DeepEqual(s.conditions(obj), s.conditions(old)) {
		return errs
	}
	for _, err := range metavalidation.ValidateConditions(s.conditions(obj), field.NewPath("status", "conditions")) {
		// Clear CoveredByDeclarative, or k8s.io/apiserver could drop this error as a duplicate. It is not a duplicate, because
		// declarative validation does not check the fields of a Condition.
		err.CoveredByDeclarative = false
		errs = append(errs, err)
	}
	return errs
}

func structField(obj runtime.Object, name string) reflect.Value {
	return reflect.ValueOf(obj).Elem().FieldByName(name)
}
