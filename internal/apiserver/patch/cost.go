// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patch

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
	// maxSteps is the highest estimated cost that a patch may have. All costs are in steps, and one step takes about a nanosecond.
	maxSteps = 1_500_000_000

	// comparisonCost is the cost of comparing two items of a merged list.
	comparisonCost = 50
	// maxReorderFactor is the largest factor by which reordering a list can multiply the cost of merging it.
	maxReorderFactor = 20
	// shiftCost is the cost of shifting one list item for an insertion or a removal.
	shiftCost = 15
	// decodeCost is the cost of decoding one byte. A byte is decoded once for each list or map that encloses it. Each decoding
	// allocates 3 bytes of memory.
	decodeCost = 25
	// encodeCost is the cost of encoding one byte, paid once for each list or map that encloses it.
	encodeCost = 10

	// uncheckedSize is the combined size of a patch and its object, in bytes, up to which the patch is cheap and needs no
	// estimate.
	uncheckedSize = 12 << 10
)

// CostEstimator estimates costs from the same schemas that the field manager uses. It is safe for concurrent use once all kinds
// are registered.
type CostEstimator struct {
	// Stored objects are looked up by Go type, because their kind is not set. Apply configurations are looked up by kind.
	byType map[reflect.Type]fieldType
	byKind map[schema.GroupVersionKind]fieldType
	sets   Sets
}

// NewCostEstimator returns a CostEstimator with no registered kinds. If a field has no schema, it assumes that maps and lists
// of maps are merged item by item. It assumes the same for the list fields that the sets argument names.
func NewCostEstimator(sets Sets) *CostEstimator {
	return &CostEstimator{byType: map[reflect.Type]fieldType{}, byKind: map[schema.GroupVersionKind]fieldType{}, sets: sets}
}

// Register records the schema that converter has for a kind. emptyObject must be a typed object with only apiVersion and kind
// set.
func (e *CostEstimator) Register(converter managedfields.TypeConverter, emptyObject runtime.Object) error {
	kind := emptyObject.GetObjectKind().GroupVersionKind()
	value, err := converter.ObjectToTyped(emptyObject)
	if err != nil {
		return fmt.Errorf("looking up the schema of %s: %w", kind, err)
	}
	root := fieldType{schema: value.Schema()}.child(value.TypeRef(), smdschema.Separable)
	e.byType[reflect.TypeOf(emptyObject)], e.byKind[kind] = root, root
	return nil
}

// Check returns a 413 API error if the patch is too expensive to apply to the object. It does not modify the object. It returns
// nil for a malformed patch, so that the patch handler can reject it with the usual error.
func (e *CostEstimator) Check(kind types.PatchType, patch []byte, object runtime.Object) error {
	if sized, ok := object.(interface{ Size() int }); ok && len(patch)+sized.Size() <= uncheckedSize && !hasAliases(kind, patch) {
		return nil
	}
	if kind == types.ApplyYAMLPatchType || kind == types.ApplyCBORPatchType {
		items, err := e.keyedAfterApply(kind, patch, object)
		if err != nil || items <= MaxKeyed {
			return err
		}
		return apierrors.NewRequestEntityTooLargeError(
			fmt.Sprintf("Server-side apply can merge at most %d list items and map entries, got %d: replace the object instead", MaxKeyed, items))
	}
	if accessor, err := meta.Accessor(object); err != nil || accessor.GetUID() == "" {
		return nil // only server-side apply can patch an object that does not exist
	}
	cost, err := steps(kind, patch, object)
	if err != nil || cost <= maxSteps {
		return err
	}
	return apierrors.NewRequestEntityTooLargeError(
		fmt.Sprintf("The allowed maximum cost of a patch is %d steps, got %d: replace the object instead", maxSteps, cost))
}

func steps(kind types.PatchType, patch []byte, object runtime.Object) (int64, error) {
	switch kind {
	case types.StrategicMergePatchType:
		return strategicMergePatchCost(patch, object)
	case types.MergePatchType:
		return mergePatchCost(patch, object)
	case types.JSONPatchType:
		return jsonPatchCost(patch, object)
	}
	return 0, nil
}

func mergePatchCost(patch []byte, object runtime.Object) (int64, error) {
	stored, err := json.Marshal(object)
	if err != nil {
		return 0, err
	}
	changes := measure(patch, maxDepth)
	// A merge patch decodes the stored object only down to the nesting depth of the patch.
	return decodeCost * (changes.scannedBytes + measure(stored, changes.depth).scannedBytes), nil
}
