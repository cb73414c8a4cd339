// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/warning"
)

func TestVerdictsLeaveTimeForTheWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slots := make(chan struct{}, 1)
		for timeout, want := range map[time.Duration]time.Duration{time.Minute: 15 * time.Second, 2 * time.Second: time.Second} {
			request, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			request, state := withRequestState(request, slots)
			began := time.Now()
			for range 3 {
				attempt, cancel := state.withVerdictLimit(request)
				<-attempt.Done()
				cancel()
			}
			state.end()
			if got := time.Since(began); got != want {
				t.Errorf("a request with %s waited %s, want %s", timeout, got, want)
			}
		}
	})
}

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

func TestFewRequestsWaitLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slots := make(chan struct{}, maxLongWaits)
		var mu sync.Mutex
		got := map[time.Duration]int{}
		var requests sync.WaitGroup
		for i := range 100 {
			requests.Go(func() {
				ctx, state := withRequestState(t.Context(), slots)
				defer state.end()
				began := time.Now()
				if i%2 == 0 {
					state.deletions = []deletion{{store: terminatingSource{until: began.Add(time.Hour)}, uid: "old"}}
					state.awaitDeletions(ctx, nil, 0)
				} else {
					verdict, cancel := state.withVerdictLimit(ctx)
					defer cancel()
					<-verdict.Done()
				}
				mu.Lock()
				defer mu.Unlock()
				got[time.Since(began)]++
			})
		}
		requests.Wait()
		if diff := cmp.Diff(map[time.Duration]int{time.Second: 42, 3 * time.Second: 50, 15 * time.Second: 8}, got); diff != "" || len(slots) > 0 {
			t.Errorf("%d slots are still taken; requests by the time that they waited (-want +got):\n%s", len(slots), diff)
		}
	})
}

func TestResponseWaitsForDeletions(t *testing.T) {
	const never = time.Hour
	for name, test := range map[string]struct {
		code           int
		gone, shutdown time.Duration
		successor      types.UID
		wait           time.Duration
		warnings       []string
	}{
		"deleted":       {code: http.StatusOK, gone: 5 * time.Second, shutdown: never, wait: 5 * time.Second},
		"created again": {code: http.StatusOK, gone: 5 * time.Second, shutdown: never, successor: "new", wait: 5 * time.Second},
		"no leader":     {code: http.StatusOK, gone: never, shutdown: never, wait: 15 * time.Second, warnings: []string{`"agent" is still being deleted`}},
		"shutdown":      {code: http.StatusOK, gone: never, shutdown: time.Second, wait: 4 * time.Second, warnings: []string{"still being deleted"}},
		"an error":      {code: http.StatusForbidden, gone: never, shutdown: never},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var got recordedWarnings
				ctx, state := withRequestState(warning.WithWarningRecorder(t.Context(), &got), make(chan struct{}, 1))
				began := time.Now()
				state.deletions = []deletion{{store: terminatingSource{until: began.Add(test.gone), successor: test.successor}, name: "agent", uid: "old"}}
				shutdown, cancel := context.WithTimeout(ctx, test.shutdown)
				defer cancel()
				w := &delayedResponse{ResponseWriter: httptest.NewRecorder(), wait: func() { state.awaitDeletions(ctx, shutdown.Done(), failoverTime) }}
				w.WriteHeader(test.code)
				_, _ = w.Write(nil)
				if waited := time.Since(began).Truncate(time.Second); waited != test.wait || !slices.EqualFunc(got, test.warnings, strings.Contains) {
					t.Errorf("got the warnings %q after %s, want %q after %s", got, waited, test.warnings, test.wait)
				}
			})
		})
	}
}
