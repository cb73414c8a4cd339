// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"time"

	"k8s.io/apiserver/pkg/audit"
	"k8s.io/klog/v2"
)

// flushTimeout limits how long shutdown waits for audit events to be flushed. It is four times as long as it takes to send a full
// webhook buffer at the default rate limit.
const flushTimeout = 10 * time.Second

// boundedShutdownBackend stops waiting for a blocked sink at shutdown, so that etcd can still stop cleanly.
type boundedShutdownBackend struct {
	audit.Backend
	logger klog.Logger
}

// Shutdown implements audit.Backend.
func (b boundedShutdownBackend) Shutdown() {
	flushed := make(chan struct{})
	go func() {
		defer close(flushed)
		b.Backend.Shutdown()
	}()
	select {
	case <-flushed:
	case <-time.After(flushTimeout):
		b.logger.Error(nil, "Timed out flushing the audit backend; buffered events are lost", "backend", b.String(), "timeout", flushTimeout)
	}
}
