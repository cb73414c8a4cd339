// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"context"
	"errors"
	"sync/atomic"

	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/storage"
	utilflowcontrol "k8s.io/apiserver/pkg/util/flowcontrol"
	"k8s.io/apiserver/pkg/util/flowcontrol/fairqueuing"
	flowcontrolrequest "k8s.io/apiserver/pkg/util/flowcontrol/request"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// Handle implements utilflowcontrol.Interface. It treats a LIST that selects a single object by name as a GET. For other LISTs,
// it adjusts the number of seats and counts how many are queued.
func (c *controller) Handle(
	ctx context.Context, digest utilflowcontrol.RequestDigest,
	note func(*flowcontrolv1.FlowSchema, *flowcontrolv1.PriorityLevelConfiguration, string),
	estimate func() flowcontrolrequest.WorkEstimate, noteQueued fairqueuing.QueueNoteFn, execute func(),
) {
	// A flow schema cannot require both a name and a group, so keep other users with the server's name from matching it.
	if u := digest.User; u.GetName() == user.APIServerUser && !requestctx.IsServerUser(u) {
		digest.User = &user.DefaultInfo{Name: "client:" + u.GetName(), Groups: u.GetGroups()}
	}
	if digest.RequestInfo.Verb == "list" && digest.RequestInfo.Name != "" { // kubectl wait sends such LISTs
		info := *digest.RequestInfo
		info.Verb = "get"
		digest.RequestInfo = &info
	}
	if digest.RequestInfo.Verb != "list" {
		c.Interface.Handle(ctx, digest, note, estimate, noteQueued, execute)
		return
	}
	var queued *atomic.Int32
	noteLevel := func(schema *flowcontrolv1.FlowSchema, level *flowcontrolv1.PriorityLevelConfiguration, flow string) {
		queued = c.queuedLists[level.Name]
		note(schema, level, flow)
	}
	countQueued := func(inQueue bool) {
		switch {
		case queued == nil:
		case inQueue:
			queued.Add(1)
		default:
			queued.Add(-1)
		}
		noteQueued(inQueue)
	}
	scaled := func() flowcontrolrequest.WorkEstimate { return c.scaleByMemory(estimate()) }
	c.Interface.Handle(ctx, digest, noteLevel, scaled, countQueued, execute)
}

// scaleByMemory increases the number of seats that a LIST occupies as memory usage grows. By default, six large LISTs can run at
// once. Three can run at 25% of the memory limit, and one at 50%.
//
// The upstream estimate is too low: it assumes at most 1 MB for a LIST from the watch cache, but listing 100,000 CSRs uses 50 MB.
func (c *controller) scaleByMemory(work flowcontrolrequest.WorkEstimate) flowcontrolrequest.WorkEstimate {
	if c.memoryUsage == nil {
		return work
	}
	switch usage := c.memoryUsage(); {
	case usage >= 0.5:
		work.InitialSeats *= 6
	case usage >= 0.25:
		work.InitialSeats *= 2
	}
	return work
}

// conservativeTracker reports a collection as large until its size is known. The upstream tracker reports it as empty. That would
// admit too many LISTs just after a restart, when all clients relist.
type conservativeTracker struct {
	flowcontrolrequest.StorageObjectCountTracker
	// If alwaysLarge is true, a collection is reported as large even if its size is known. The known size can be two minutes old.
	alwaysLarge bool
}

func (t conservativeTracker) Get(resource string) (storage.Stats, error) {
	stats, err := t.StorageObjectCountTracker.Get(resource)
	if t.alwaysLarge || errors.Is(err, flowcontrolrequest.ObjectCountNotFoundErr) {
		err = flowcontrolrequest.ObjectCountStaleErr
	}
	return stats, err
}
