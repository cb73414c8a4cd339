// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package logging

import (
	"errors"
	"fmt"
	"runtime"
	"sync"

	"go.uber.org/zap/zapcore"
	"k8s.io/klog/v2"
)

// FatalHook handles etcd's panic and fatal log entries, which etcd expects not to return. Before MarkStarted it records
// the error and terminates the calling goroutine; afterwards it terminates the process.
type FatalHook struct {
	logger klog.Logger
	dir    string
	exit   func(code int)

	// failed is closed when err is set.
	failed chan struct{}

	mu      sync.Mutex
	started bool  // guarded by mu
	err     error // guarded by mu

	// exitOnce blocks later fatal log calls until the process exits. A full disk fails several goroutines at once.
	exitOnce sync.Once
}

var _ zapcore.CheckWriteHook = (*FatalHook)(nil)

// NewFatalHook returns the hook for the etcd in dir. It calls exit for a fatal entry after MarkStarted.
func NewFatalHook(logger klog.Logger, dir string, exit func(int)) *FatalHook {
	return &FatalHook{logger: logger, dir: dir, exit: exit, failed: make(chan struct{})}
}

// MarkStarted ends the startup phase, or returns the fatal error that occurred during it.
func (h *FatalHook) MarkStarted() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.started = h.err == nil
	return h.err
}

// Failed returns a channel that is closed at the first fatal entry during startup.
func (h *FatalHook) Failed() <-chan struct{} { return h.failed }

// Err returns the first fatal entry during startup, or nil.
func (h *FatalHook) Err() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.err
}

// OnWrite implements zapcore.CheckWriteHook. It does not return.
func (h *FatalHook) OnWrite(entry *zapcore.CheckedEntry, fields []zapcore.Field) {
	err := fatalError(entry.Message, fields)
	h.mu.Lock()
	started := h.started
	if !started && h.err == nil { // later entries are consequences of the first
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
	// Reached during startup, or if a test's exit function returns. The caller must not resume.
	runtime.Goexit()
}

// fatalError builds an error from an entry's message and its error field, or else its other fields.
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
