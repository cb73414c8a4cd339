// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package watchhandler

import (
	"fmt"
	"net/http"
	"runtime/debug"
	"time"

	"github.com/pinnace-io/pinnace/pkg/server/listcache"
)

// encoderPool runs encoders on shared goroutines, so that the stacks of long-lived watch goroutines do not grow.
type encoderPool struct {
	// tasks is unbuffered: a send succeeds only if a worker is idle.
	tasks chan func()
}

func newEncoderPool() encoderPool { return encoderPool{tasks: make(chan func())} }

// workerIdleTimeout is the time after which an idle worker exits.
const workerIdleTimeout = time.Second

// run calls f on a worker, waits for it, and propagates a panic.
func (w encoderPool) run(f func()) {
	runAndWait(f, func(task func()) {
		select {
		case w.tasks <- task:
		default:
			go w.work(task)
		}
	})
}

// runAndWait calls f on the goroutine that start provides, waits for it, and propagates a panic.
func runAndWait(f func(), start func(task func())) {
	done := make(chan any, 1)
	start(func() {
		defer func() { done <- withStack(recover()) }()
		f()
	})
	if reason := <-done; reason != nil {
		panic(reason)
	}
}

// withStack adds the stack trace to a recovered value, so that it survives a panic on another goroutine.
func withStack(reason any) any {
	if reason == nil || reason == http.ErrAbortHandler { //nolint:errorlint // net/http also compares by identity
		return reason
	}
	return fmt.Sprintf("%v\n%s", reason, debug.Stack())
}

func (w encoderPool) work(task func()) {
	idle := time.NewTimer(workerIdleTimeout)
	defer idle.Stop()
	for {
		task()
		idle.Reset(workerIdleTimeout)
		select {
		case task = <-w.tasks:
		case <-idle.C:
			return
		}
	}
}

// Codecs returns watch codecs that encode on a new pool of goroutines.
func Codecs(codecs listcache.Codecs) listcache.WatchCodecs {
	return codecs.Watches(newEncoderPool().run)
}
