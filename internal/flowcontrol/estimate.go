// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"context"
	"errors"

	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	"k8s.io/apiserver/pkg/storage"
	utilflowcontrol "k8s.io/apiserver/pkg/util/flowcontrol"
	"k8s.io/apiserver/pkg/util/flowcontrol/fairqueuing"
	flowcontrolrequest "k8s.io/apiserver/pkg/util/flowcontrol/request"
)

// memoryAwareController doubles the seats of a LIST once a third of the memory limit is in use, and triples them at two
// thirds. Upstream estimates at most 1 MB for a LIST from the watch cache, but one of 100,000 CSRs holds 50 MB.
type memoryAwareController struct {
	utilflowcontrol.Interface
	memoryUsage func() float64
}

// Handle implements utilflowcontrol.Interface.
func (c memoryAwareController) Handle(
	ctx context.Context, digest utilflowcontrol.RequestDigest,
	note func(*flowcontrolv1.FlowSchema, *flowcontrolv1.PriorityLevelConfiguration, string),
	estimate func() flowcontrolrequest.WorkEstimate, noteQueued fairqueuing.QueueNoteFn, execute func(),
) {
	if upstream := estimate; digest.RequestInfo.Verb == "list" {
		estimate = func() flowcontrolrequest.WorkEstimate {
			work := upstream()
			work.InitialSeats *= uint64(min(1+3*c.memoryUsage(), 3))
			return work
		}
	}
	c.Interface.Handle(ctx, digest, note, estimate, noteQueued, execute)
}

// conservativeTracker makes a collection count as large until its size is known. Upstream counts it as empty, which
// would admit too many LISTs just after a restart, when all clients relist.
type conservativeTracker struct {
	flowcontrolrequest.StorageObjectCountTracker
	// alwaysLarge also distrusts known sizes, which can be two minutes old.
	alwaysLarge bool
}

// Get implements StorageObjectCountTracker.
func (t conservativeTracker) Get(resource string) (storage.Stats, error) {
	stats, err := t.StorageObjectCountTracker.Get(resource)
	if t.alwaysLarge || errors.Is(err, flowcontrolrequest.ObjectCountNotFoundErr) {
		err = flowcontrolrequest.ObjectCountStaleErr
	}
	return stats, err
}
