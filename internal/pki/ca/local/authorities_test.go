// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// newManagers returns two replicas that share a CA and an etcd.
func newManagers(t *testing.T) (leader, follower *Manager) {
	t.Helper()
	kv := &memoryKV{values: map[string]*mvccpb.KeyValue{}}
	leader = newTestManager(t, func(c *Config) { c.Etcd = kv })
	return leader, newTestManager(t, func(c *Config) { c.Etcd, c.Dir = kv, copyOf(t, leader) })
}

func TestSyncReportsRotationsByOtherReplicas(t *testing.T) {
	t.Parallel()
	leader, follower := newManagers(t)
	open(t, leader.rings)
	authorities := follower.Authorities()
	reload := func() {
		authorities.Own()
		require.NoError(t, authorities.Prepare(t.Context(), "web"))
		_, err := authorities.Ring(t.Context(), "web")
		require.NoError(t, err)
		authorities.Commit(t.Context(), []string{"web"})
	}
	for _, name := range []string{"web", keyring.OwnAuthority} {
		reload()
		if changed, err := authorities.Sync(t.Context()); changed || err != nil {
			t.Errorf("Sync = %t, %v before the rotation of %s; want false", changed, err, name)
		}
		staged, err := authorities.loaded[name].Staged(name, time.Now())
		require.NoError(t, err)
		require.NoError(t, leader.Authorities().Update(t.Context(), name, staged))
		if changed, err := authorities.Sync(t.Context()); !changed || err != nil {
			t.Errorf("Sync = %t, %v after the rotation of %s; want true", changed, err, name)
		}
		reload()
		wantSameRing(t, staged, authorities.loaded[name])
	}
	if stored, err := authorities.Stored(); err != nil || !slices.Equal(stored, []string{"web"}) {
		t.Errorf("Stored = %q, %v; want web", stored, err)
	}
}

func TestRunLoadsTheCAOfOtherReplicas(t *testing.T) {
	t.Parallel()
	leader, follower := newManagers(t)
	replaced, err := leader.Ring().Replaced(keyring.OwnAuthority, time.Now())
	require.NoError(t, err)
	require.NoError(t, leader.Authorities().Update(t.Context(), keyring.OwnAuthority, replaced))
	clientCA, err := follower.ClientCA(t.Context())
	require.NoError(t, err)
	serving, err := dynamiccertificates.NewStaticCertKeyContent("serving", follower.bundle.Serving.CertPEM, follower.bundle.Serving.KeyPEM)
	require.NoError(t, err)
	follower.Monitor(serving, time.Now)

	began := time.Now()
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	follower.Enqueue()
	running.Go(func() { follower.Run(ctx) })
	require.Until(t, "the follower to confirm its keys", func() bool { return follower.KeysConfirmedAt().After(began) })
	wantSameRing(t, replaced, follower.Ring())
	if !bytes.Equal(clientCA.CurrentCABundleContent(), leader.Bundle().CA.CertPEM) {
		t.Error("the follower's client CA bundle differs from the new CA certificate")
	}
	require.NoError(t, follower.Bundle().Admin.Certificate.CheckSignatureFrom(replaced.Active().Certificate()))
}

func TestExpiredCAIsReplacedAndArchived(t *testing.T) {
	t.Parallel()
	m := newTestManager(t, func(*Config) {})
	old := m.Ring().Active()
	m.config.Clock = clocktesting.NewFakePassiveClock(old.NotAfter())
	require.NoError(t, m.renew(t.Context()))
	if m.Ring().Active().ID() == old.ID() || !m.Authorities().AdminExpiry().After(old.NotAfter()) {
		t.Error("want a new CA key and a new admin certificate")
	}
	archived, err := os.ReadFile(filepath.Join(m.config.Dir, "expired-ca-"+old.ID()+".pem"))
	require.NoError(t, err)
	if key, err := old.PrivateKeyPEM(); err != nil || !bytes.HasSuffix(archived, key) {
		t.Errorf("the archive lacks the expired key (error: %v)", err)
	}
}

func TestReadinessFailsOnlyAfterExpiry(t *testing.T) {
	t.Parallel()
	m := newTestManager(t, func(*Config) {})
	serving, err := dynamiccertificates.NewStaticCertKeyContent("serving", m.bundle.Serving.CertPEM, m.bundle.Serving.KeyPEM)
	require.NoError(t, err)
	clock := clocktesting.NewFakePassiveClock(m.bundle.Serving.Certificate.NotAfter)
	check := m.Monitor(serving, clock.Now)
	require.NoError(t, check.Check(nil))
	clock.SetTime(clock.Now().Add(time.Second))
	if check.Check(nil) == nil {
		t.Error("the server is ready with an expired certificate")
	}
}
