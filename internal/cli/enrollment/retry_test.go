// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestRetryNamesTimeout(t *testing.T) {
	timedOut := errors.New("timed out")
	const waited = "timed out while waiting for the server: EOF"
	for name, test := range map[string]struct {
		timeout time.Duration
		err     error
		want    string
	}{
		"in the first attempt":  {500 * time.Millisecond, io.EOF, waited},
		"between attempts":      {1500 * time.Millisecond, io.EOF, waited},
		"in the second attempt": {2500 * time.Millisecond, io.EOF, waited},
		"already named":         {500 * time.Millisecond, fmt.Errorf("%w: %w", errNoResponse, timedOut), errNoResponse.Error() + ": timed out"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeoutCause(t.Context(), test.timeout, timedOut)
				defer cancel()
				_, err := Retry(ctx, t.Logf, func() (Result, error) {
					time.Sleep(time.Second)
					return Result{}, test.err
				})
				if err == nil || err.Error() != test.want {
					t.Errorf("got %v, want %q", err, test.want)
				}
			})
		})
	}
}
