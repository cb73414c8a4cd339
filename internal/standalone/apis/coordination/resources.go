// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package coordination

import (
	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/pinnace-io/pinnace/internal/kube/storagetraits"
	"github.com/pinnace-io/pinnace/internal/memory"
)

// Lease is a lock that one process holds at a time and renews periodically. Another process can acquire it after it
// expires.
//
// +pinnace:resource=leases
// +pinnace:scope=Namespaced
// +pinnace:decodedVersion=v1beta1
// +pinnace:columns
type Lease = coordinationv1.Lease

var _ = storagetraits.Declare[*Lease](storagetraits.Traits{
	Essential:   storagetraits.ByServer,
	Maintenance: func(w storagetraits.Write) bool { return memory.SizeOf(w.Object) <= maxLeaseBytes },
})

// maxLeaseBytes is the maximum size of a Lease that gets maintenance priority. Leader election needs much less.
const maxLeaseBytes = 4 << 10
