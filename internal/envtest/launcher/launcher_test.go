// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package launcher

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func runUntilStopped(ctx context.Context) error {
	<-ctx.Done()
	return nil
}

func neverReady(ctx context.Context) (Endpoint, error) {
	<-ctx.Done()
	return Endpoint{}, ctx.Err()
}

func wantError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("got error %v, want %v", got, want)
	}
}

func TestServerOutlivesTheContextOfItsStart(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	running := make(chan context.Context, 1)
	s := launch(ctx, func(ctx context.Context) error {
		running <- ctx
		return runUntilStopped(ctx)
	}, neverReady)
	_, err := s.AwaitReady(ctx)
	wantError(t, err, context.Canceled)
	require.NoError(t, (<-running).Err())
	require.NoError(t, s.Stop(t.Context(), NoTimeout))
}

func TestExitEndsTheWait(t *testing.T) {
	t.Parallel()
	failure := errors.New("the disk is full")
	s := launch(t.Context(), func(context.Context) error { return failure }, neverReady)
	_, err := s.AwaitReady(t.Context())
	wantError(t, err, ErrExited)
	<-s.Exited()
	for range 2 {
		wantError(t, s.Stop(t.Context(), NoTimeout), failure)
	}
}

func TestStopCanBeRepeatedAfterItGivesUp(t *testing.T) {
	t.Parallel()
	release := make(chan struct{})
	s := launch(t.Context(), func(ctx context.Context) error {
		<-release
		return runUntilStopped(ctx)
	}, neverReady)
	wantError(t, s.Stop(t.Context(), time.Millisecond), ErrNotStopped)
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	err := s.Stop(canceled, NoTimeout)
	wantError(t, err, ErrNotStopped)
	wantError(t, err, context.Canceled)
	close(release)
	require.NoError(t, s.Stop(t.Context(), NoTimeout))
}
