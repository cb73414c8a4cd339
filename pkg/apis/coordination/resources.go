// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package coordination

import (
	coordinationv1 "k8s.io/api/coordination/v1"
)

// Lease is a lock that one process holds at a time and renews periodically. Another process can acquire it after it
// expires.
//
// +pinnace:resource=leases
// +pinnace:scope=Namespaced
// +pinnace:decodedVersion=v1beta1
// +pinnace:columns
type Lease = coordinationv1.Lease
