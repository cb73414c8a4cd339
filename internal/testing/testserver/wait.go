// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// Timeout bounds each wait for an expected result. It is long so that tests pass on a busy machine.
const Timeout = 30 * time.Second

// Eventually polls check until it returns nil, and stops the test with the last error after Timeout.
func Eventually(t *testing.T, check func() error) {
	t.Helper()
	deadline := time.Now().Add(Timeout)
	for {
		err := check()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// Poll is like Eventually for a check that describes its problem as a string, or returns "".
func Poll(t *testing.T, check func() string) {
	t.Helper()
	Eventually(t, func() error {
		if problem := check(); problem != "" {
			return errors.New(problem)
		}
		return nil
	})
}

// DiffError returns an error that shows how got differs from want, or nil if they are equal.
func DiffError(want, got any) error {
	if diff := cmp.Diff(want, got); diff != "" {
		return fmt.Errorf("(-want +got):\n%s", diff)
	}
	return nil
}
