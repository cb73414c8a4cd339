// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package watchhandler

import (
	"fmt"
	"net/http"
	"runtime/debug"

	"github.com/pinnace-io/pinnace/internal/apiserver/workerpool"
	"github.com/pinnace-io/pinnace/pkg/server/listcache"
)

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

// withStack adds the current stack trace to a recovered panic value, so that the trace is kept when another goroutine re-panics.
func withStack(reason any) any {
	if reason == nil || reason == http.ErrAbortHandler { //nolint:errorlint // net/http also compares by identity
		return reason
	}
	return fmt.Sprintf("%v\n%s", reason, debug.Stack())
}

// Codecs returns watch codecs that encode on a pool of shared goroutines, so that the stacks of long-lived watch
// goroutines do not grow.
func Codecs(codecs listcache.Codecs) listcache.WatchCodecs {
	pool := make(workerpool.Pool)
	return codecs.Watches(func(encode func()) { runAndWait(encode, pool.Go) })
}
