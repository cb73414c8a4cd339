// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package coordination

import (
	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/validation"
)

// ValidateLease validates a new Lease.
func ValidateLease(lease *coordinationv1.Lease) field.ErrorList {
	return validation.Lease.Create(lease)
}

// ValidateLeaseUpdate validates an update of a Lease.
func ValidateLeaseUpdate(lease, old *coordinationv1.Lease) field.ErrorList {
	return validation.Lease.Update(lease, old)
}
