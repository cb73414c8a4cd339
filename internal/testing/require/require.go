// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package require provides the assertions and wait helpers that all tests share. They stop the test on failure.
package require

import (
	"errors"
	"os"
	"testing"
	"time"
)

// Timeout bounds each wait. It is long because only a failing test reaches it, and CI machines can be slow.
const Timeout = 2 * time.Minute

// Long skips a test that is too slow for "make test", which passes -short.
func Long(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("not applicable: too slow for -short")
	}
}

// FullRun skips a test that is too slow for the gate, and so also for "make test". "make test-all" runs it.
func FullRun(t testing.TB) {
	t.Helper()
	Long(t)
	if os.Getenv("PINNACE_TEST_GATE") != "" {
		t.Skip(`not applicable: too slow for the gate; run "make test-all"`)
	}
}

// Extended skips a test that builds a server of its own, unless "make test-extended" runs it.
func Extended(t testing.TB) {
	t.Helper()
	if os.Getenv("PINNACE_TEST_EXTENDED") == "" {
		t.Skip(`not applicable: builds a server; run "make test-extended"`)
	}
}

// NoError stops the test if err is not nil.
func NoError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Eventually calls check until it returns nil, and stops the test with the last error after Timeout.
func Eventually(t testing.TB, check func() error) {
	t.Helper()
	// The interval grows so that long waits do not compete with the server for CPU.
	for start := time.Now(); ; time.Sleep(min(max(time.Since(start)/10, 20*time.Millisecond), 100*time.Millisecond)) {
		err := check()
		if err == nil {
			return
		}
		if time.Since(start) > Timeout {
			t.Fatal(err)
			return
		}
	}
}

// Poll is like Eventually, but the check function returns a string: "" on success, or a description of the problem.
func Poll(t testing.TB, check func() string) {
	t.Helper()
	Eventually(t, func() error {
		if problem := check(); problem != "" {
			return errors.New(problem)
		}
		return nil
	})
}

// Until is like Eventually for a boolean condition. On timeout, the test fails with "timed out waiting for <what>".
func Until(t testing.TB, what string, done func() bool) {
	t.Helper()
	Poll(t, func() string {
		if done() {
			return ""
		}
		return "timed out waiting for " + what
	})
}
