// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"encoding/json"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// reachOf ranks a revocation by how much it ends, because a database and its copy can revoke one certificate for different reasons.
// It returns 0 for an encrypted revocation, and for any other object.
func reachOf(value []byte) int {
	var revocation struct {
		Spec struct{ Reason pkiv1alpha1.RevocationReason }
	}
	_ = json.Unmarshal(value, &revocation) // the reason stays empty
	switch revocation.Spec.Reason {
	case "":
		return 0
	case pkiv1alpha1.ReasonSuperseded: // only the certificate
		return 1
	case pkiv1alpha1.ReasonKeyCompromise: // its series and its key
		return 3
	default: // its series
		return 2
	}
}

// compareReach returns 0 unless both ranks are known.
func compareReach(value []byte, other int) int {
	if other == 0 {
		return 0
	}
	return cmp.Compare(cmp.Or(reachOf(value), other), other)
}
