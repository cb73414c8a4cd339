// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// requestState is shared by the attempts of one request. Admission runs again after a conflict, and for each object of a collection.
type requestState struct {
	// fromGarbageCollector is true for a request that must not wait for the controller.
	fromGarbageCollector bool

	namespace atomic.Pointer[corev1.Namespace]
	// mutation is the last pass of the mutating rules. A request writes at most one source.
	mutation atomic.Pointer[mutation]
	// decisions maps each decisionKey to its denial, or to nil.
	decisions sync.Map
	// accepted has the revisions that the host has accepted for the copy in a dry run.
	accepted sync.Map
	// adopted maps the name of a source to the native DaemonSet, or nil, whose adoption admission has checked.
	adopted sync.Map
	// awaited has the names of the sources whose deletion or adoption the response waits for, once that is stored.
	awaited sync.Map

	mu     sync.Mutex
	stored []storedRequest
}

type requestStateKey struct{}

func withRequestState(ctx context.Context) (context.Context, *requestState) {
	state := &requestState{}
	return context.WithValue(ctx, requestStateKey{}, state), state
}

// requestStateFrom returns a new state outside a request.
func requestStateFrom(ctx context.Context) *requestState {
	if state, found := ctx.Value(requestStateKey{}).(*requestState); found {
		return state
	}
	return &requestState{}
}

// withTimeToRespond ends a wait shortly before the request's deadline, so that the client learns what it was waiting for.
func withTimeToRespond(ctx context.Context) (context.Context, context.CancelFunc) {
	deadline, limited := ctx.Deadline()
	if !limited {
		return context.WithCancel(ctx)
	}
	return context.WithDeadline(ctx, deadline.Add(-min(time.Second, time.Until(deadline)/10)))
}
