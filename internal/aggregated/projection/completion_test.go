// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/storage"
)

// terminatingSource is the storage of a source with the UID "old". At the given time, it is deleted or gets a successor.
type terminatingSource struct {
	storage.Interface
	until     time.Time
	successor types.UID
}

func (s terminatingSource) Get(_ context.Context, key string, _ storage.GetOptions, out runtime.Object) error {
	source := out.(*appsv1.DaemonSet)
	source.UID = "old"
	if time.Now().Before(s.until) {
		return nil
	}
	if source.UID = s.successor; source.UID == "" {
		return storage.NewKeyNotFoundError(key, 0)
	}
	return nil
}

func TestResponseWaitsForDeletions(t *testing.T) {
	const never = time.Hour
	for name, test := range map[string]struct {
		code           int
		gone, shutdown time.Duration
		successor      types.UID
		wait           time.Duration
		timesOut       bool
	}{
		"deleted":       {code: http.StatusOK, gone: 40 * time.Second, shutdown: never, wait: 40 * time.Second},
		"created again": {code: http.StatusOK, gone: 5 * time.Second, shutdown: never, successor: "new", wait: 5 * time.Second},
		"no leader":     {code: http.StatusOK, gone: never, shutdown: never, wait: 59 * time.Second, timesOut: true},
		"shutdown":      {code: http.StatusOK, gone: never, shutdown: time.Second, wait: 11 * time.Second, timesOut: true},
		"an error":      {code: http.StatusForbidden, gone: never, shutdown: never},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				began := time.Now()
				store := terminatingSource{until: began.Add(test.gone), successor: test.successor}
				state := &requestState{stored: []storedRequest{{store: store, name: "agent", uid: "old", deletion: true}}}
				shutdown, cancel := context.WithTimeout(t.Context(), test.shutdown)
				defer cancel()
				recorder := httptest.NewRecorder()
				w := &delayedResponse{
					ResponseWriter: recorder,
					wait:           func() error { return state.awaitCompletion(ctx, shutdown.Done(), 10*time.Second) },
					fail:           func(err error) { recorder.WriteHeader(int(codeOf(err))) },
				}
				w.WriteHeader(test.code)
				_, _ = w.Write([]byte("the source"))
				code, body := test.code, "the source"
				if test.timesOut {
					code, body = http.StatusGatewayTimeout, ""
				}
				if waited := time.Since(began).Truncate(time.Second); waited != test.wait || recorder.Code != code || recorder.Body.String() != body {
					t.Errorf("got %d %q after %s, want %d %q after %s", recorder.Code, recorder.Body, waited, code, body, test.wait)
				}
			})
		})
	}
}
