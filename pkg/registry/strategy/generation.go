// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy

import (
	"context"
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
)

// WithGeneration extends a strategy to maintain metadata.generation. The generation starts at 1, and increases with every update
// that changes a field outside metadata and status.
func WithGeneration[T Object](next Interface[T]) Interface[T] { return withGeneration[T]{next} }

type withGeneration[T Object] struct{ Interface[T] }

func (s withGeneration[T]) PrepareForCreate(ctx context.Context, obj T) {
	s.Interface.PrepareForCreate(ctx, obj)
	obj.SetGeneration(1)
}

func (s withGeneration[T]) PrepareForUpdate(ctx context.Context, obj, old T) {
	s.Interface.PrepareForUpdate(ctx, obj, old)
	desired, err := desiredState(obj)
	oldDesired, oldErr := desiredState(old)
	if err != nil || oldErr != nil || !reflect.DeepEqual(desired, oldDesired) {
		obj.SetGeneration(old.GetGeneration() + 1)
	}
}

// desiredState returns the JSON form of an object without metadata and status. Comparing Go values instead would detect changes
// that are invisible to clients, such as reordered keys in a RawExtension after a patch.
func desiredState(obj runtime.Object) (map[string]any, error) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(obj)
	for _, name := range []string{"apiVersion", "kind", "metadata", "status"} {
		delete(content, name)
	}
	return content, err
}
