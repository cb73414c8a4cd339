// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package filters

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"
)

func TestInFlightWritesWait(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		method string
		want   time.Duration
	}{
		"waits for POST":        {http.MethodPost, 3 * time.Second},
		"waits for PATCH":       {http.MethodPatch, 3 * time.Second},
		"ignores DELETE":        {http.MethodDelete, 0},
		"ignores GET":           {http.MethodGet, 0},
		"stops at the deadline": {http.MethodPut, 10 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				takes := 3 * time.Second
				if test.method == http.MethodPut {
					takes = time.Minute
				}
				var writes InFlightWrites
				handler := writes.Track(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { time.Sleep(takes) }))
				go handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), test.method, "/", nil))
				synctest.Wait()
				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
				defer cancel()
				start := time.Now()
				writes.Wait(ctx)
				if took := time.Since(start); took != test.want {
					t.Errorf("Wait took %s, want %s", took, test.want)
				}
				time.Sleep(time.Minute)
				writes.Wait(ctx)
				writes.writes.Range(func(any, any) bool { t.Error("a completed write is still tracked"); return false })
			})
		})
	}
}
