// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package filters

import (
	"context"
	"net/http"
	"sync"
)

// InFlightWrites tracks requests that may create an object. A write admitted just before its namespace was deleted can
// take seconds to validate, and the namespace controller must wait for it. The zero value is ready to use.
type InFlightWrites struct {
	// The keys of this map are channels, one per request. Each channel is closed when its request completes.
	writes sync.Map
}

// Track wraps a handler and records its POST, PUT and PATCH requests while they are in flight.
func (f *InFlightWrites) Track(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.Method {
		case http.MethodPost, http.MethodPut, http.MethodPatch:
			done := make(chan struct{})
			f.writes.Store(done, nil)
			defer func() {
				f.writes.Delete(done)
				close(done)
			}()
		}
		next.ServeHTTP(w, r)
	})
}

// Wait blocks until the writes that are currently in flight complete, or ctx is done.
func (f *InFlightWrites) Wait(ctx context.Context) {
	var pending []chan struct{}
	f.writes.Range(func(done, _ any) bool {
		pending = append(pending, done.(chan struct{}))
		return true
	})
	for _, done := range pending {
		select {
		case <-done:
		case <-ctx.Done():
			return
		}
	}
}
