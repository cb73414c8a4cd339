// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"errors"
	"fmt"
	"runtime"
	"sync"

	"go.uber.org/zap/zapcore"
	"k8s.io/klog/v2"
)

// fatalHook handles etcd's panic and fatal log entries. etcd expects such logging calls never to return. Until MarkStarted is
// called, the hook records the error and terminates the calling goroutine. After that, it terminates the process.
type fatalHook struct {
	logger klog.Logger
	dir    string
	exit   func(code int)

	// The failed channel is closed when err is set.
	failed chan struct{}

	mu      sync.Mutex
	started bool  // guarded by mu
	err     error // guarded by mu

	// exitOnce blocks later fatal log calls until the process exits. A full disk can cause several goroutines to log fatal errors at
	// once.
	exitOnce sync.Once
}

var _ zapcore.CheckWriteHook = (*fatalHook)(nil)

// newFatalHook returns a hook for the etcd server whose data is in dir. After MarkStarted, a fatal log entry calls the exit
// function.
func newFatalHook(logger klog.Logger, dir string, exit func(int)) *fatalHook {
	return &fatalHook{logger: logger, dir: dir, exit: exit, failed: make(chan struct{})}
}

// MarkStarted records that etcd has started. If a fatal error occurred during startup, it returns that error.
func (h *fatalHook) MarkStarted() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.started = h.err == nil
	return h.err
}

// Failed returns a channel that is closed at the first fatal entry during startup.
func (h *fatalHook) Failed() <-chan struct{} { return h.failed }

// Err returns the error from the first fatal log entry during startup, or nil if there was none.
func (h *fatalHook) Err() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.err
}

// OnWrite implements zapcore.CheckWriteHook. It does not return.
func (h *fatalHook) OnWrite(entry *zapcore.CheckedEntry, fields []zapcore.Field) {
	err := fatalError(entry.Message, fields)
	h.mu.Lock()
	started := h.started
	if !started && h.err == nil { // keep only the first fatal error, which causes the later ones
		h.err = err
		close(h.failed)
	}
	h.mu.Unlock()
	if started {
		h.exitOnce.Do(func() {
			h.logger.Error(err, "Fatal etcd error; exiting. Fix the cause and restart; acknowledged writes are not lost",
				"dataDir", h.dir)
			h.exit(1)
		})
	}
	// Execution gets here during startup, or if a test's exit function returns. The logging call must not return to etcd.
	runtime.Goexit()
}

// fatalError builds an error from a log entry's message and error field. If there is no error field, it includes the other
// fields.
func fatalError(message string, fields []zapcore.Field) error {
	pairs, err := keysAndValues(fields)
	if err != nil {
		return fmt.Errorf("%s: %w", message, err)
	}
	for i := 0; i+1 < len(pairs); i += 2 {
		message = fmt.Sprintf("%s %v=%v", message, pairs[i], pairs[i+1])
	}
	return errors.New(message)
}
