// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"crypto/x509"
	"errors"
	"testing"
	"time"

	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func (r *replica) wantGauge(name string, want float64) {
	r.Helper()
	families, err := legacyregistry.DefaultGatherer.Gather()
	require.NoError(r, err)
	for _, family := range families {
		if family.GetName() == name && family.GetMetric()[0].GetGauge().GetValue() == want {
			return
		}
	}
	r.Errorf("gauge %s is not %v", name, want)
}

func TestMirrorBecomesStaleAndRecovers(t *testing.T) {
	for want, setOutage := range map[string]func(*fakeEtcd, bool){
		errWatchStalled.Error(): func(f *fakeEtcd, on bool) { f.stalled = on },
		"no leader":             func(f *fakeEtcd, on bool) { f.readErr = map[bool]error{true: errors.New("no leader")}[on] },
	} {
		withReplica(t, func(r *replica) {
			time.Sleep(2 * maxAge)
			require.NoError(r, r.Mirror.Check())
			r.wantGauge("pinnace_revocations_current", 1)

			leaf := r.issue(r.web, r.newKey(), "")
			r.etcd.locked(func() { setOutage(r.etcd, true) })
			r.etcd.put(keyPrefix+serialOf(leaf)+".web", []byte("written by another replica"))
			time.Sleep(maxAge / 2)
			require.NoError(r, r.Mirror.Check())
			time.Sleep(maxAge)
			r.wantError(r.Mirror.Check(), want)
			r.wantError(r.Mirror.CheckKey(r.Context(), leaf), "last confirmed")
			r.wantGauge("pinnace_revocations_current", 0)

			r.etcd.locked(func() { setOutage(r.etcd, false) })
			time.Sleep(2 * confirmPeriod)
			require.NoError(r, r.Mirror.Check())
			r.wantRevoked(true, leaf)
		})
	}
}

func TestMirrorRelists(t *testing.T) {
	for name, dropLast := range map[string]func(*fakeEtcd){
		"after a rollback": func(f *fakeEtcd) { f.locked(func() { f.log = f.log[:len(f.log)-1] }) },
		"after a compaction": func(f *fakeEtcd) {
			f.put(string(f.log[len(f.log)-1].Kv.Key), nil)
			f.locked(func() { f.compacted = f.revision() + 1 })
		},
	} {
		t.Run(name, func(t *testing.T) {
			withReplica(t, func(r *replica) {
				leaves := make([]*x509.Certificate, 3)
				for i := range leaves {
					leaves[i] = r.issue(r.web, r.newKey(), "")
					require.NoError(r, r.revoke(specOf(leaves[i], "")))
				}
				dropLast(r.etcd)
				time.Sleep(2 * confirmPeriod)
				require.NoError(r, r.Mirror.Confirm(r.Context()))
				r.wantRevoked(true, leaves[:2]...)
				r.wantRevoked(false, leaves[2])
			})
		})
	}
}

func TestUnreadableRevocationAppliesUntilRepairedOrDeleted(t *testing.T) {
	withReplica(t, func(r *replica) {
		leaf := r.issue(r.web, r.newKey(), "")
		key := keyPrefix + serialOf(leaf) + "." + r.web.ID()
		r.etcd.put(key, []byte("corrupt"))
		time.Sleep(2 * logPeriod)
		r.wantRevoked(true, leaf)
		r.wantGauge("pinnace_revocations_unreadable", 1)

		require.NoError(r, r.revoke(specOf(leaf, "")))
		r.wantGauge("pinnace_revocations_unreadable", 0)
		if all := r.Mirror.All(); len(all) != 1 || all[0].Status.RevokedBy != "admin" {
			r.Errorf("got revocations %v, want the repaired one", all)
		}

		r.etcd.put(key, nil)
		require.NoError(r, r.Mirror.Confirm(r.Context()))
		r.wantRevoked(false, leaf)
	})
}
