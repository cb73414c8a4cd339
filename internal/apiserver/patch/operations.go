// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patch

import (
	"encoding/json"
	"strconv"
	"strings"
	"sync/atomic"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/apimachinery/pkg/runtime"
)

type operations struct {
	// shifts counts list insertions and removals. additions counts operations that add a value. copies counts copy operations.
	shifts, additions, copies int64
	// longestList is the length of the longest list in the stored object or in the patch.
	longestList int
	// depth is the maximum nesting depth of the patched object. accessDepth is the deepest level that any operation accesses.
	depth, accessDepth int
	// scannedBytes is the number of bytes scanned to decode the values that the patch writes.
	scannedBytes int64
	// relocates is true if a value is moved or copied, which can change its depth.
	relocates bool
}

// maxOperations is maxJSONPatchOperations in k8s.io/apiserver/pkg/endpoints/handlers, which rejects longer patches.
const maxOperations = 10_000

func jsonPatchCost(patch []byte, object runtime.Object) (int64, error) {
	decoded, err := jsonpatch.DecodePatch(patch)
	if err != nil || len(decoded) > maxOperations {
		return 0, nil // the patch handler reports the malformed patch
	}
	stored, err := json.Marshal(object)
	if err != nil {
		return 0, err
	}
	before := measure(stored, maxDepth)
	o := operations{longestList: before.longestList, depth: before.depth}
	for _, operation := range decoded {
		o.add(operation)
	}
	all := int64(len(patch) + len(stored))
	// Assume that each copy operation copies the whole object and patch, up to json-patch's limit on the total copied size.
	copied := min(o.copies*all, atomic.LoadInt64(&jsonpatch.AccumulatedCopySizeLimit))
	o.scannedBytes += measure(stored, o.accessDepth).scannedBytes + copied*int64(o.accessDepth)
	var written int64
	if o.relocates {
		written = (all + copied) * int64(min(o.depth, maxDepth))
	}
	// On average, an operation runs after half of the additions, so assume that the list has grown by that many items.
	return shiftCost*o.shifts*(int64(o.longestList)+o.additions/2) + decodeCost*o.scannedBytes + encodeCost*written, nil
}

// add counts an operation. Errors are ignored because a malformed operation fails the patch anyway.
func (o *operations) add(operation jsonpatch.Operation) {
	path, _ := operation.Path()
	from, _ := operation.From()
	place, source := strings.Count(path, "/"), strings.Count(from, "/")
	o.accessDepth = max(o.accessDepth, place, source)
	if value := operation["value"]; value != nil {
		written := measure(*value, maxDepth)
		o.longestList = max(o.longestList, written.longestList)
		o.depth = max(o.depth, place+written.depth)
		// A "test" operation decodes the object down to the depth of its path plus the depth of its value.
		o.accessDepth = max(o.accessDepth, place+written.depth)
		o.scannedBytes += written.scannedBytes + int64(len(*value)*place)
	}
	kind := operation.Kind()
	switch kind {
	case "copy", "move":
		o.relocates = true
		o.depth = max(o.depth, o.depth+place-source)
		if kind == "copy" {
			o.copies++
		} else {
			o.shifts += shiftCount(from)
		}
		fallthrough
	case "add":
		o.additions++
		fallthrough
	case "remove":
		o.shifts += shiftCount(path)
	}
}

// shiftCount returns 1 if the last segment of path is a number, and so may be a list index. Otherwise it returns 0.
func shiftCount(path string) int64 {
	if _, err := strconv.Atoi(path[strings.LastIndexByte(path, '/')+1:]); err != nil {
		return 0
	}
	return 1
}
