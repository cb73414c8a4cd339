// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patchcost

import (
	"encoding/json"
	"fmt"
	"reflect"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/managedfields"
	smdschema "sigs.k8s.io/structured-merge-diff/v6/schema"
)

const (
	// limit is what a patch may cost, in steps. One takes about a nanosecond.
	limit = 1_500_000_000

	// pair is the cost of an item of a merged list for each item of it.
	pair = 50
	// disorder is how many times as much it costs at most to merge a list whose items are in another order.
	disorder = 20
	// move is the cost of an item that makes room for another one, or closes the gap.
	move = 15
	// reading is the cost of a byte for each list or map around it. It also takes 3 bytes of memory.
	reading = 25
	// writing is the cost of such a byte when the object is put together again.
	writing = 10

	// small is how many bytes patch and object may have together without any patch coming near the limit. Nearly all have fewer.
	small = 12 << 10
)

// Estimator estimates costs from the same schemas that the field manager uses. It is safe for concurrent use once all kinds
// are registered.
type Estimator struct {
	// Stored objects have a Go type but no kind; apply configurations are unstructured and have a kind.
	byType map[reflect.Type]fieldType
	byKind map[schema.GroupVersionKind]fieldType
	sets   Sets
}

// NewEstimator returns an Estimator without registered kinds. Where no schema describes a field, it counts every map, every
// list of maps, and the lists named in sets.
func NewEstimator(sets Sets) *Estimator {
	return &Estimator{byType: map[reflect.Type]fieldType{}, byKind: map[schema.GroupVersionKind]fieldType{}, sets: sets}
}

// Register adds the schema that converter has for empty, a typed object with only its apiVersion and kind set.
func (e *Estimator) Register(converter managedfields.TypeConverter, empty runtime.Object) error {
	kind := empty.GetObjectKind().GroupVersionKind()
	value, err := converter.ObjectToTyped(empty)
	if err != nil {
		return fmt.Errorf("looking up the schema of %s: %w", kind, err)
	}
	root := fieldType{schema: value.Schema()}.child(value.TypeRef(), smdschema.Separable)
	e.byType[reflect.TypeOf(empty)], e.byKind[kind] = root, root
	return nil
}

// Check is Estimator.Check without schemas, which has to count atomic lists and maps in a server-side apply too.
//
// Deprecated: Use Estimator.Check.
func Check(kind types.PatchType, patch []byte, object runtime.Object, sets Sets) error {
	return NewEstimator(sets).Check(kind, patch, object)
}

// Check returns a 413 API error if patch is too expensive to apply to object, which it does not modify. A malformed patch
// passes, so that the patch handler rejects it with the usual error.
func (e *Estimator) Check(kind types.PatchType, patch []byte, object runtime.Object) error {
	if sized, ok := object.(interface{ Size() int }); ok && len(patch)+sized.Size() <= small && !hasAliases(kind, patch) {
		return nil
	}
	if kind == types.ApplyYAMLPatchType || kind == types.ApplyCBORPatchType {
		items, err := e.keyedAfterApply(kind, patch, object)
		if err != nil || items <= MaxKeyed {
			return err
		}
		return apierrors.NewRequestEntityTooLargeError(
			fmt.Sprintf("The allowed maximum of items in lists and maps that are applied is %d, got %d: replace the object instead", MaxKeyed, items))
	}
	if accessor, err := meta.Accessor(object); err != nil || accessor.GetUID() == "" {
		return nil //nolint:nilerr // nothing that is served is without metadata, and what isn't there is patched by server-side apply alone
	}
	cost, err := steps(kind, patch, object)
	if err != nil || cost <= limit {
		return err
	}
	return apierrors.NewRequestEntityTooLargeError(
		fmt.Sprintf("The allowed maximum cost of a patch is %d steps, got %d: replace the object instead", limit, cost))
}

func steps(kind types.PatchType, patch []byte, object runtime.Object) (int64, error) {
	switch kind {
	case types.StrategicMergePatchType:
		return ofStrategicMergePatch(patch, object)
	case types.MergePatchType:
		return ofMergePatch(patch, object)
	case types.JSONPatchType:
		return ofJSONPatch(patch, object)
	}
	return 0, nil
}

func ofMergePatch(patch []byte, object runtime.Object) (int64, error) {
	stored, err := json.Marshal(object)
	if err != nil {
		return 0, err
	}
	changes := measure(patch, maxDepth)
	// Of the object that is read which the patch has, too.
	return reading * (changes.read + measure(stored, changes.depth).read), nil
}
