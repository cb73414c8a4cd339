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
	// sinkTimeout is how long a request waits for an audit sink. A sink that completes no write for this long counts as blocked.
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
	// lastProgress is the time of the last successful write. It is also reset when a write starts on an idle sink.
	lastProgress time.Time
}

// ProcessEvents implements audit.Sink. A failed write rejects the request only in blocking-strict mode.
func (s *monitoredSink) ProcessEvents(events ...*auditinternal.Event) bool {
	if s.mode == genericoptions.ModeBatch { // in batch mode no request waits for the write, so it needs no timeout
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
	// Copy the events, because the write may continue after this call returns and the request goes on to modify them.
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
	s.pending++
	if s.pending == 1 {
		s.lastProgress = time.Now()
	}
}

// write sends events to the sink and decrements the number of pending writes. The caller must have called s.begin.
func (s *monitoredSink) write(events []*auditinternal.Event) bool {
	ok := s.Backend.ProcessEvents(events...)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pending--
	if ok {
		s.lastProgress = time.Now()
	}
	return ok
}

func (s *monitoredSink) state() (pending int, blocked error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if idle := time.Since(s.lastProgress); s.pending > 0 && idle >= sinkTimeout {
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
