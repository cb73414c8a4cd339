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

// runAndWait runs f on another goroutine, waits for it, and propagates any panic. It calls startGoroutine to start that
// goroutine.
func runAndWait(f func(), startGoroutine func(task func())) {
	done := make(chan any, 1)
	startGoroutine(func() {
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

// Codecs returns watch codecs that encode on shared goroutines. This keeps the stack of each watch goroutine small.
func Codecs(codecs listcache.Codecs) listcache.WatchCodecs {
	pool := make(workerpool.Pool)
	return codecs.Watches(func(encode func()) { runAndWait(encode, pool.Go) })
}
