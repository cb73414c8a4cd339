// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"runtime"
	"sync"
	"weak"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// maxHeldBytes is the size as protobuf of about 1,000 large DaemonSets.
const maxHeldBytes = 16 << 20

// heldCopies limits the copies that the informers keep whole. Only the leader has them, so the memory limit of the replica that
// admits a source does not account for its copy.
type heldCopies struct {
	limit int

	mu sync.Mutex
	// sizes has the copies that the garbage collector has not freed, and bytes is their sum.
	sizes map[weak.Pointer[appsv1.DaemonSet]]int
	bytes int
}

func newHeldCopies(limit int) *heldCopies {
	return &heldCopies{limit: limit, sizes: map[weak.Pointer[appsv1.DaemonSet]]int{}}
}

// reduce is the informers' transform. Of anything but a copy that fits, it leaves only what decides whether to sync.
func (h *heldCopies) reduce(obj any) (any, error) {
	switch object := obj.(type) {
	case *metav1.PartialObjectMetadata:
		return &metav1.PartialObjectMetadata{Namespace: object.Namespace, Name: object.Name, ResourceVersion: object.ResourceVersion}, nil
	case *appsv1.DaemonSet:
		reduced := &appsv1.DaemonSet{Namespace: object.Namespace, Name: object.Name, ResourceVersion: object.ResourceVersion}
		uid := object.Labels[sourceUIDLabel]
		if uid == "" {
			return reduced, nil
		}
		if !h.hold(object) {
			// No record owns a copy without a revision, so a sync reads this one from the host.
			reduced.Labels = map[string]string{sourceUIDLabel: uid}
			return reduced, nil
		}
	}
	return obj, nil
}

// hold counts a copy only once, because an informer transforms its initial objects twice.
func (h *heldCopies) hold(native *appsv1.DaemonSet) bool {
	key, size := weak.Make(native), native.Size()
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, held := h.sizes[key]; held {
		return true
	}
	if h.bytes+size > h.limit {
		return false
	}
	h.sizes[key] = size
	h.bytes += size
	runtime.AddCleanup(native, h.release, key)
	return true
}

func (h *heldCopies) release(key weak.Pointer[appsv1.DaemonSet]) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.bytes -= h.sizes[key]
	delete(h.sizes, key)
}
