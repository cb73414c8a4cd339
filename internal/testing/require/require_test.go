// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package require

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
)

type recorder struct {
	testing.TB
	failure string
}

func (r *recorder) Fatal(args ...any) { r.failure = fmt.Sprint(args...) }

func TestFailures(t *testing.T) {
	t.Parallel()
	calls := 0
	for name, tc := range map[string]struct {
		run  func(testing.TB)
		want string
	}{
		"no error":      {func(t testing.TB) { NoError(t, nil) }, ""},
		"an error":      {func(t testing.TB) { NoError(t, errors.New("broken")) }, "broken"},
		"a later match": {func(t testing.TB) { Until(t, "five calls", func() bool { calls++; return calls == 5 }) }, ""},
		"no match":      {func(t testing.TB) { Until(t, "the leader", func() bool { return false }) }, "timed out waiting for the leader"},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := &recorder{TB: t}
			tc.run(r)
			if r.failure != tc.want {
				t.Errorf("%s: got %q, want %q", name, r.failure, tc.want)
			}
		})
	}
}
