// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

const (
	// maxStoredBytes is etcd's default limit for a request, less the key and the overhead of encryption.
	maxStoredBytes = 1536<<10 - 4<<10
	// maxSourceBytes leaves room for the record, the conditions, their managed fields and a deletion.
	maxSourceBytes = maxStoredBytes - 12<<10
)

// checkSize refuses a write after which a source could be neither projected nor deleted. On creation, old is empty.
func checkSize(source, old *appsv1.DaemonSet) error {
	if source.DeletionTimestamp != nil {
		shrinkToFit(source)
		return nil
	}
	if source.Size() <= maxSourceBytes || source.Size() <= old.Size() {
		return nil
	}
	source.ManagedFields = nil // as k8s.io/apiserver does with an object that etcd refuses
	if source.Size() <= maxSourceBytes {
		return nil
	}
	return apierrors.NewRequestEntityTooLargeError(fmt.Sprintf(
		"a DaemonSet that Pinnace runs may have %d bytes, which leaves room for its status, but %q has %d", maxSourceBytes, source.Name, source.Size()))
}

// shrinkToFit lets the controller's writes and a deletion succeed for a source that was stored without that room.
func shrinkToFit(source *appsv1.DaemonSet) {
	if source.Size() > maxStoredBytes {
		source.ManagedFields = nil
	}
	if source.Size() > maxStoredBytes && source.DeletionTimestamp != nil {
		source.Status = appsv1.DaemonSetStatus{}
	}
}
