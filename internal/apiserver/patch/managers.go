// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patch

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

const (
	// minFieldSize is the minimum length of a field in managedFields, in bytes.
	minFieldSize = 8
	// managerMergeCost estimates the field manager's work when it merges the oldest managedFields entries to limit their number.
	// It is multiplied by the number of entries and by their total size in bytes. The unit is the cost of shifting one list item.
	managerMergeCost = 2
)

// TooManyOwned reports whether client-supplied managedFields are too expensive to decode. The limit is the cost for an object
// that has MaxKeyed list items.
func TooManyOwned(managers []metav1.ManagedFieldsEntry) bool {
	size := 0
	for i := range managers {
		size += managers[i].FieldsV1.Size()
	}
	const most = MaxKeyed * MaxKeyed
	cost := int64(managerMergeCost * len(managers) * size)
	if fields := int64(size / minFieldSize); cost+fields*fields <= most {
		return false
	}
	for i := range managers {
		cost += measure(managers[i].FieldsV1.GetRawBytes(), maxDepth).squares
	}
	return cost > most
}
