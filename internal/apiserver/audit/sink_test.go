// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/audit"
	genericoptions "k8s.io/apiserver/pkg/server/options"
)

type blockedBackend struct {
	audit.Backend
	unblocked chan struct{}
	written   atomic.Int32
}

func (b *blockedBackend) ProcessEvents(...*auditinternal.Event) bool {
	<-b.unblocked
	b.written.Add(1)
	return true
}

func (*blockedBackend) String() string { return "log" }

func TestBlockedSink(t *testing.T) {
	for mode, want := range map[string]bool{genericoptions.ModeBlocking: true, genericoptions.ModeBlockingStrict: false} {
		synctest.Test(t, func(t *testing.T) {
			backend := &blockedBackend{unblocked: make(chan struct{})}
			sink, start := &monitoredSink{Backend: backend, mode: mode}, time.Now()
			for range maxPendingWrites + 2 {
				if got := sink.ProcessEvents(&auditinternal.Event{}); got != want {
					t.Errorf("%s: ProcessEvents = %t, want %t", mode, got, want)
				}
			}
			if waited := time.Since(start); waited != sinkTimeout {
				t.Errorf("%s: all requests together waited %s, want %s", mode, waited, sinkTimeout)
			}
			if sink.Check(nil) == nil {
				t.Errorf("%s: the health check passed, want it to fail for a blocked sink", mode)
			}
			close(backend.unblocked)
			synctest.Wait()
			if got := backend.written.Load(); got != maxPendingWrites {
				t.Errorf("%s: %d events were written after the sink was unblocked, want %d", mode, got, maxPendingWrites)
			}
			if err := sink.Check(nil); err != nil || !sink.ProcessEvents(&auditinternal.Event{}) {
				t.Errorf("%s: the sink did not recover: %v", mode, err)
			}
		})
	}
}
