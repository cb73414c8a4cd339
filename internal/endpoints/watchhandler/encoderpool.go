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

// workers are goroutines that do what takes a deep stack for others that last long: a stack that has grown stays as it is.
type workers struct {
	// tasks go to those that have nothing to do.
	tasks chan func()
}

func newWorkers() workers { return workers{tasks: make(chan func())} }

// idleWorker is how long one waits for the next task.
const idleWorker = time.Second

// run returns when f has, and panics if f does.
func (w workers) run(f func()) {
	elsewhere(f, func(task func()) {
		select {
		case w.tasks <- task:
		default:
			go w.work(task)
		}
	})
}

// elsewhere returns when f has, which start runs on another goroutine, and panics when it did.
func elsewhere(f func(), start func(task func())) {
	done := make(chan any, 1)
	start(func() {
		defer func() { done <- withStack(recover()) }()
		f()
	})
	if reason := <-done; reason != nil {
		panic(reason)
	}
}

// withStack returns what a panic was recovered with, and where it came from, so that another goroutine can panic with it.
func withStack(reason any) any {
	if reason == nil || reason == http.ErrAbortHandler { //nolint:errorlint // the server compares it like this, too
		return reason
	}
	return fmt.Sprintf("%v\n%s", reason, debug.Stack())
}

func (w workers) work(task func()) {
	idle := time.NewTimer(idleWorker)
	defer idle.Stop()
	for {
		task()
		idle.Reset(idleWorker)
		select {
		case task = <-w.tasks:
		case <-idle.C:
			return
		}
	}
}

// Codecs returns watch codecs that encode on a new pool of goroutines.
func Codecs(codecs listcache.Codecs) listcache.WatchCodecs { return codecs.Watches(newWorkers().run) }
