// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rollback

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// heldKV has a hold from revision 1.
type heldKV struct {
	clientv3.KV
	began time.Time
}

func (k heldKV) Get(context.Context, string, ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	return &clientv3.GetResponse{Kvs: []*mvccpb.KeyValue{{Value: []byte(Timestamp(k.began)), ModRevision: 1}}}, nil
}

func TestHoldCoversTheSecondOfTheRestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hold := Hold{KV: heldKV{began: time.Now()}}
		updated := &metav1.ObjectMeta{ResourceVersion: "2", CreationTimestamp: metav1.Now().Rfc3339Copy()}
		restore, err := hold.Current(t.Context())
		require.NoError(t, err)
		if !restore.Covers(updated) {
			t.Error("the hold omits a restored record that was updated")
		}
		hold.Announce(t.Context())
		if restore.Covers(&metav1.ObjectMeta{ResourceVersion: "3", CreationTimestamp: metav1.Now().Rfc3339Copy()}) {
			t.Error("the hold covers a new record")
		}
	})
}

// Without the time, v0.5.0 would release a restored record from the hold when it is updated.
func TestEarlierReleasesReadTheTimeOfAHold(t *testing.T) {
	now := time.Date(2026, 3, 4, 5, 6, 7, 890, time.FixedZone("", 3600))
	got, err := time.Parse(time.RFC3339, NewHold(now))
	require.NoError(t, err)
	if want := now.Truncate(time.Second); !got.Equal(want) {
		t.Errorf("got the time %v, want %v", got, want)
	}
}

func TestHoldsOfOneSecondHaveDifferentIDs(t *testing.T) {
	now := time.Now()
	_, first := ParseHold(NewHold(now))
	_, second := ParseHold(NewHold(now))
	if first == second {
		t.Errorf("both holds have the ID %q", first)
	}
}

func TestParseHold(t *testing.T) {
	began := time.Date(2026, 3, 4, 5, 6, 7, 0, time.UTC)
	for value, want := range map[string]Restore{
		"2026-03-04T05:06:07.00000000018446744073709551615Z": {Time: began, ID: "18446744073709551615"},
		"2026-03-04T05:06:07Z ABCZ":                          {Time: began, ID: "ABCZ"},
		"2026-03-04T05:06:07Z":                               {Time: began},
		"damaged":                                            {},
	} {
		var got Restore
		got.Time, got.ID = ParseHold(value)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("ParseHold(%q) (-want +got):\n%s", value, diff)
		}
	}
}
