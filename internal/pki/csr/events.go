// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"context"

	"golang.org/x/time/rate"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/record"
)

// eventRate is the sustained number of Events per second, and eventBurst is the burst size. The limit exists because the server
// stores each Event for an hour. Dropping an Event does not affect CSR conditions or metrics.
const (
	eventRate  = 10
	eventBurst = 200
)

// Events emits rate-limited Events about CSRs, which "kubectl describe csr" shows.
type Events struct {
	recorder record.EventRecorder
	// Warning Events have their own rate limit, so that a burst of Normal Events cannot cause warnings to be dropped.
	normal, warnings *rate.Limiter
}

// NewEvents returns an Events that writes to recorder.
func NewEvents(recorder record.EventRecorder) *Events {
	return &Events{recorder: recorder, normal: rate.NewLimiter(eventRate, eventBurst), warnings: rate.NewLimiter(eventRate, eventBurst)}
}

// Eventf emits an Event about a CSR, unless that exceeds the rate limit. eventType is corev1.EventTypeNormal or
// corev1.EventTypeWarning. It does not block.
func (e *Events) Eventf(csr *certificatesv1.CertificateSigningRequest, eventType, reason, format string, args ...any) {
	limit := e.normal
	if eventType == corev1.EventTypeWarning {
		limit = e.warnings
	}
	if limit.Allow() {
		e.recorder.Eventf(csr, eventType, reason, format, args...)
	}
}

// Sink wraps an event sink and forwards Events to it until ctx is canceled. After that, it drops Events without an error, because
// the server may have stopped.
func Sink(ctx context.Context, next record.EventSink) record.EventSink {
	return sink{ctx: ctx, next: next}
}

type sink struct {
	ctx  context.Context
	next record.EventSink
}

func (s sink) Create(event *corev1.Event) (*corev1.Event, error) {
	return s.send(event, func() (*corev1.Event, error) { return s.next.Create(event) })
}

func (s sink) Update(event *corev1.Event) (*corev1.Event, error) {
	return s.send(event, func() (*corev1.Event, error) { return s.next.Update(event) })
}

func (s sink) Patch(event *corev1.Event, data []byte) (*corev1.Event, error) {
	return s.send(event, func() (*corev1.Event, error) { return s.next.Patch(event, data) })
}

func (s sink) send(event *corev1.Event, send func() (*corev1.Event, error)) (*corev1.Event, error) {
	if s.ctx.Err() != nil {
		return event, nil
	}
	sent, err := send()
	if err != nil && s.ctx.Err() != nil {
		return event, nil
	}
	return sent, err
}
