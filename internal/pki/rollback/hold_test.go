// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rollback

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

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
