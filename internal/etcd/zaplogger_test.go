// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	etcderrors "go.etcd.io/etcd/server/v3/etcdserver/errors"
	"go.uber.org/zap"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestZapLinesBecomeKlogLines(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		verbosity int
		log       func(*zap.Logger)
		want      string // the expected log line, without the klog header
	}{
		"an error with its error": {0, func(l *zap.Logger) { l.Error("failed", zap.Error(errors.New("why")), zap.Int("n", 1)) }, `E "failed" err="why" n=1`},
		"an error without one":    {0, func(l *zap.Logger) { l.Error("failed") }, `E "failed"`},
		"a warning":               {0, func(l *zap.Logger) { l.Warn("slow", zap.String("took", "1s"), zap.Error(errors.New("why"))) }, `E "slow" err="why" took="1s"`},
		"an info line":            {3, func(l *zap.Logger) { l.Info("hello") }, ``},
		"an info line at 4":       {4, func(l *zap.Logger) { l.Info("hello", zap.Bools("b", []bool{true})) }, `I "hello" b=[true]`},
		"a debug line":            {5, func(l *zap.Logger) { l.Debug("hello") }, ``},
		"a debug line at 6":       {6, func(l *zap.Logger) { l.Debug("hello") }, `I "hello"`},
		"a request with values":   {10, func(l *zap.Logger) { l.Debug("Apply", zap.String("raftReq", "a secret")) }, `I "Apply"`},
		"fields of With":          {0, func(l *zap.Logger) { l.With(zap.String("a", "b")).With(zap.String("c", "d")).Warn("x", zap.Skip()) }, `E "x" a="b" c="d"`},
		"an expected warning": {0, func(l *zap.Logger) {
			l.Warn("Running http and grpc server on single port. This is not recommended for production.")
		}, ``},
		"the second response to a repeated read": {0, func(l *zap.Logger) {
			l.Warn("ignored out-of-date read index response; local node read indexes queueing up and waiting to be in sync with leader")
		}, ``},
		"a warning about a canceled context": {0, func(l *zap.Logger) { l.Warn("failed", zap.Error(fmt.Errorf("x: %w", context.Canceled))) }, ``},
		"a warning about etcd's ErrCanceled": {0, func(l *zap.Logger) { l.Warn("failed", zap.Error(etcderrors.ErrCanceled)) }, ``},
		"the error of every first start": {0, func(l *zap.Logger) {
			l.Error("failed to update storage version", zap.Error(errors.New("cannot detect storage schema version: missing term information")))
		}, ``},
		"another error of that kind": {0, func(l *zap.Logger) { l.Error("failed to update storage version", zap.Error(errors.New("x"))) }, `E "failed to update storage version" err="x"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, buffer := captureZapLogs(t, tt.verbosity)
			logger := newZapLogger(klog.FromContext(ctx), newFatalHook(klog.Background(), "", nil))
			tt.log(logger)
			if err := logger.Sync(); err != nil {
				t.Error(err)
			}
			got := strings.TrimSuffix(buffer.String(), "\n")
			if header, line, ok := strings.Cut(got, "] "); ok {
				if !strings.Contains(header, "zaplogger_test.go:") {
					t.Errorf("the line is attributed to %s, want zaplogger_test.go", header)
				}
				got = header[:1] + " " + line
			}
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// During startup, a fatal entry terminates its goroutine, and only the first is recorded.
func TestFatalDuringStartup(t *testing.T) {
	t.Parallel()
	hook := newFatalHook(klog.Background(), "exit was called", func(int) { t.Error("the hook called exit during startup") })
	logger := newZapLogger(klog.Background(), hook)
	for _, log := range []func(){
		func() { logger.Fatal("failed to open", zap.Error(errors.New("why"))) },
		func() { logger.Panic("failed again", zap.String("file", "x")) },
	} {
		resumed := make(chan bool, 1)
		go func() {
			defer func() {
				if recover() != nil {
					t.Error("the logger panicked")
				}
				close(resumed)
			}()
			log()
			resumed <- true
		}()
		if <-resumed {
			t.Error("the logging call returned, want it never to return")
		}
	}
	<-hook.Failed()
	for _, err := range []error{hook.MarkStarted(), hook.Err()} {
		if err == nil || err.Error() != "failed to open: why" {
			t.Errorf("got %v, want only the first entry", err)
		}
	}
}

func TestFatalAfterStartup(t *testing.T) {
	t.Parallel()
	ctx, buffer := captureZapLogs(t, 0)
	var code int
	hook := newFatalHook(klog.FromContext(ctx), "/dir", func(c int) { code = c })
	logger := newZapLogger(klog.FromContext(ctx), hook)
	require.NoError(t, hook.MarkStarted())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		logger.Fatal("failed to save", zap.String("file", "x"), zap.Int("n", 2))
		t.Error("the logging call returned, want it never to return")
	}()
	<-ended
	if code != 1 {
		t.Errorf("got exit status %d, want 1", code)
	}
	want := `"Fatal etcd error; exiting. Fix the cause and restart; acknowledged writes are not lost" err="failed to save file=x n=2" dataDir="/dir"`
	if !strings.Contains(buffer.String(), want) {
		t.Errorf("got\n%swant\n%s", buffer, want)
	}
}

// The hook must exit only once, even though a full disk makes the WAL and the database log fatal errors at the same time.
func TestConcurrentFatalsExitOnce(t *testing.T) {
	t.Parallel()
	ctx, buffer := captureZapLogs(t, 0)
	var exits atomic.Int32
	hook := newFatalHook(klog.FromContext(ctx), "/dir", func(int) { exits.Add(1) })
	logger := newZapLogger(klog.FromContext(ctx), hook)
	require.NoError(t, hook.MarkStarted())
	var group sync.WaitGroup
	for range 8 {
		group.Go(func() { logger.Fatal("failed to save") })
	}
	group.Wait()
	if output := strings.Count(buffer.String(), "Fatal etcd error"); output != 1 || exits.Load() != 1 {
		t.Errorf("got %d exits and %d log entries, want one of each:\n%s", exits.Load(), output, buffer)
	}
}

func captureZapLogs(t *testing.T, verbosity int) (context.Context, *bytes.Buffer) {
	t.Helper()
	buffer := &bytes.Buffer{}
	return klog.NewContext(t.Context(), textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(buffer), textlogger.Verbosity(verbosity)))), buffer
}
