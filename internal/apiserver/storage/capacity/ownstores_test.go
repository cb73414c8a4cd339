// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"

	"golang.org/x/sync/semaphore"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/memory"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestStoreObjectBytes(t *testing.T) {
	g := &Guard{memory: &meter{}, MaxBodyBytes: 1000}
	g.ObserveStore(schema.GroupResource{Resource: "unread"}, 0)
	for _, size := range []int64{0, 20, 10} {
		g.ObserveStore(schema.GroupResource{Resource: "reports"}, size)
	}
	for info, want := range map[*request.RequestInfo]int64{
		{Resource: "unread"}: 1000, {Resource: "reports"}: 20, {Resource: "reports", Subresource: "status"}: 20,
		{Resource: "reports", Subresource: "log"}: 0, {Resource: "reports", Verb: "create"}: 0, {Resource: "secrets"}: 0,
	} {
		if got := g.storeObjectBytes(info); got != want {
			t.Errorf("%+v: got %d, want %d", info, got, want)
		}
	}
}

func TestServerDeletesFewLargeObjectsAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &Guard{memory: &meter{}, ownDeletes: semaphore.NewWeighted(userRequestsShare)}
		g.ObserveStore(schema.GroupResource{Resource: "reports"}, memory.Limit()/120)
		admit := func(verb string) (func(), error) {
			return g.admitOwnRequest(t.Context(), &request.RequestInfo{Resource: "reports", Verb: verb})
		}
		release, err := admit("delete")
		require.NoError(t, err)
		for _, verb := range []string{"delete", "get"} {
			_, err = admit(verb)
			require.NoError(t, err)
		}
		if _, err := admit("delete"); !apierrors.IsTooManyRequests(err) {
			t.Errorf("a third deletion: got %v, want 429", err)
		}
		release()
		_, err = admit("delete")
		require.NoError(t, err)
	})
}

func TestReadsPassBlockedWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &Guard{memory: &meter{}, requests: semaphore.NewWeighted(requestsShare), storeReads: semaphore.NewWeighted(requestsShare)}
		g.ObserveStore(schema.GroupResource{Resource: "reports"}, memory.Limit()/40)
		user := (&accounts{byName: map[accountName]*account{}}).open(accountName{user: "ada"})
		for _, method := range []string{http.MethodPatch, http.MethodGet} {
			_, _, err := g.admitRequest(&http.Request{Method: method}, &request.RequestInfo{Resource: "reports"}, user)
			require.NoError(t, err)
		}
	})
}

func TestWatchesOfAllUsersShareABudget(t *testing.T) {
	g := &Guard{storeWatches: semaphore.NewWeighted(storeWatchesShare), accounts: accounts{byName: map[accountName]*account{}}}
	watchOf := func(user string) func(int64) error {
		return g.WatchReservation(context.WithValue(t.Context(), requestKey{}, &requestState{account: g.accounts.open(accountName{user: user})}))
	}
	large, first := memory.Limit()/9, watchOf("ada")
	wantRefusal := func(user string) {
		t.Helper()
		if err := watchOf(user)(large); !apierrors.IsTooManyRequests(err) {
			t.Errorf("%s: got %v, want 429", user, err)
		}
	}
	require.NoError(t, first(large))
	require.NoError(t, watchOf("ada")(large))
	wantRefusal("ada")
	require.NoError(t, watchOf("bob")(large))
	for range 3 { // a refusal reserves nothing
		wantRefusal("carol")
	}
	require.NoError(t, watchOf("carol")(watchBytes))
	require.NoError(t, g.WatchReservation(t.Context())(large)) // the server's own watch
	require.NoError(t, first(0))
	require.NoError(t, watchOf("carol")(large))
}
