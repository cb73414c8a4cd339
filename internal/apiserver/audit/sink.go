// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"fmt"
	"net/http"
	"sync"
	"time"

	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/audit"
	genericoptions "k8s.io/apiserver/pkg/server/options"
)

const (
	// sinkTimeout is how long a request waits for a sink, and how long a sink may accept nothing before it counts as blocked.
	sinkTimeout = 5 * time.Second
	// maxPendingWrites bounds the goroutines and events that wait for a blocked sink.
	maxPendingWrites = 100
)

// monitoredSink bounds how long requests wait for a log or a webhook. It is also a health check that fails while the sink is
// blocked.
type monitoredSink struct {
	audit.Backend
	// mode is the value of --audit-log-mode or --audit-webhook-mode.
	mode string

	mu      sync.Mutex
	pending int
	// progress is when a write last succeeded, or began while none was pending.
	progress time.Time
}

// ProcessEvents implements audit.Sink. It reports a failure only in blocking-strict mode, where that rejects the request.
func (s *monitoredSink) ProcessEvents(events ...*auditinternal.Event) bool {
	if s.mode == genericoptions.ModeBatch { // the caller is the buffer, not a request
		s.begin()
		return s.write(events)
	}
	return s.writeWithTimeout(events) || s.mode != genericoptions.ModeBlockingStrict
}

func (s *monitoredSink) writeWithTimeout(events []*auditinternal.Event) bool {
	pending, blocked := s.state()
	if blocked != nil && pending >= maxPendingWrites {
		audit.HandlePluginError(s.String(), blocked, events...)
		return false
	}
	// The write may outlast this call, after which the request modifies its event.
	copies := make([]*auditinternal.Event, len(events))
	for i, event := range events {
		copies[i] = event.DeepCopy()
	}
	written := make(chan bool, 1)
	s.begin()
	go func() { written <- s.write(copies) }()
	if blocked != nil {
		return false
	}
	select {
	case ok := <-written:
		return ok
	case <-time.After(sinkTimeout):
		audit.HandlePluginError(s.String(), fmt.Errorf("not written within %s; the write is still pending", sinkTimeout), events...)
		return false
	}
}

func (s *monitoredSink) begin() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pending++; s.pending == 1 {
		s.progress = time.Now()
	}
}

// write sends events to the sink and ends the pending write that begin recorded.
func (s *monitoredSink) write(events []*auditinternal.Event) bool {
	ok := s.Backend.ProcessEvents(events...)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pending--; ok {
		s.progress = time.Now()
	}
	return ok
}

// state returns the number of pending writes, and an error if the sink is blocked.
func (s *monitoredSink) state() (pending int, blocked error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if idle := time.Since(s.progress); s.pending > 0 && idle >= sinkTimeout {
		blocked = fmt.Errorf("the audit %s has accepted no event for %s", s.Backend, idle.Round(time.Second))
	}
	return s.pending, blocked
}

// Name implements healthz.HealthChecker.
func (s *monitoredSink) Name() string { return "audit-" + s.String() }

// Check implements healthz.HealthChecker.
func (s *monitoredSink) Check(*http.Request) error {
	_, blocked := s.state()
	return blocked
}
