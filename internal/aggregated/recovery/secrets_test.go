// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package recovery

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/pinnace-io/pinnace/internal/aggregated/projection"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	casecrets "github.com/pinnace-io/pinnace/internal/pki/ca/secrets"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func newRing(t *testing.T) keyring.Ring {
	t.Helper()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "web-ca", NotAfter: time.Now().Add(time.Hour)})
	require.NoError(t, err)
	ring, err := casecrets.Decode(&corev1.Secret{Data: map[string][]byte{corev1.TLSCertKey: ca.CertPEM, corev1.TLSPrivateKeyKey: ca.KeyPEM}})
	require.NoError(t, err)
	return ring
}

func TestNewDatabaseGetsTheArchivedObjectsOfUnchangedCAs(t *testing.T) {
	ring := newRing(t)
	data, err := casecrets.Encode(ring)
	require.NoError(t, err)
	secret := &corev1.Secret{Data: data}
	for _, sameDatabase := range []bool{true, false} {
		plan := &secretPlan{sameDatabase: sameDatabase, rings: map[string]keyring.Ring{}}
		require.NoError(t, plan.planCA("web", archivedCA{secret: secret, ring: ring}, secretWrite{present: secret, desired: secret}))
		if kept := len(plan.current) > 0; kept != sameDatabase {
			t.Errorf("same database: %t, but the present objects are kept: %t", sameDatabase, kept)
		}
	}
}

func TestSecretPlan(t *testing.T) {
	backupTime := time.Now()
	before, after := metav1.NewTime(backupTime.Add(-time.Hour)), metav1.NewTime(backupTime.Add(time.Hour))
	later := metav1.NewTime(after.Add(time.Hour))
	first, unrelated := newRing(t), newRing(t)
	staged, err := first.Staged("web", backupTime)
	require.NoError(t, err)
	rotated := staged.Switched(after.Time)
	retired := rotated.Without(first.Active().ID())
	secrets := func(ring *keyring.Ring, projectionKey string, uid types.UID, created metav1.Time) []*corev1.Secret {
		ca := &corev1.Secret{Name: "pinnace-ca-web", UID: uid, CreationTimestamp: created}
		if ring != nil {
			ca.Data, err = casecrets.Encode(*ring)
			require.NoError(t, err)
		}
		return []*corev1.Secret{ca, {
			Name: projection.Name, UID: uid, CreationTimestamp: created,
			Immutable: new(true), Data: map[string][]byte{"key": []byte(projectionKey)},
		}}
	}
	for name, test := range map[string]struct {
		archived, want keyring.Ring
		present        []*corev1.Secret
		installed      metav1.Time
		exact          bool
		sameDatabase   bool
		restoredBefore bool
		projectionKey  string
		saved          int
		warning        string
	}{
		"missing":       {archived: rotated, installed: after, want: rotated, projectionKey: "old"},
		"unchanged":     {archived: first, present: secrets(&first, "old", "old", before), installed: before, want: first, projectionKey: "old"},
		"rotated since": {archived: first, present: secrets(&rotated, "old", "old", before), installed: before, want: rotated, projectionKey: "old"},
		"newer backup":  {archived: rotated, present: secrets(&first, "old", "old", before), installed: before, want: rotated, projectionKey: "old"},
		"retired since": {archived: rotated, present: secrets(&retired, "old", "old", before), installed: before, want: retired, projectionKey: "old",
			warning: "does not trust the backup's key"},
		"replaced by a user": {archived: first, present: secrets(&unrelated, "new", "new", after), installed: before, want: unrelated, projectionKey: "new",
			warning: "projection key was replaced"},
		"replaced after a recovery": {archived: first, present: secrets(&unrelated, "new", "new", later), installed: after, restoredBefore: true,
			want: unrelated, projectionKey: "new", warning: "does not trust the backup's key"},
		"replaced before a reinstallation": {archived: first, present: secrets(&unrelated, "new", "new", after), installed: later, sameDatabase: true,
			want: unrelated, projectionKey: "new", warning: "does not trust the backup's key"},
		"new installation with the former external etcd": {archived: first, present: secrets(&unrelated, "new", "new", after), installed: after,
			sameDatabase: true, want: first, projectionKey: "old", saved: 2, warning: "no longer trusts"},
		"keys from backup": {archived: first, present: secrets(&retired, "new", "new", after), installed: before, exact: true, want: first, projectionKey: "old",
			saved: 2, warning: "no longer trusts"},
		"new installation": {archived: rotated, present: secrets(&unrelated, "new", "new", after), installed: after, want: rotated, projectionKey: "old",
			saved: 2, warning: "no longer trusts key " + unrelated.Active().ID()},
		"other, older installation": {archived: first, present: secrets(&unrelated, "new", "new", before), installed: before, want: first, projectionKey: "old",
			saved: 2, warning: "no longer trusts"},
		"damaged": {archived: first, present: secrets(nil, "old", "old", before), installed: before, want: first, projectionKey: "old",
			saved: 1, warning: "cannot read"},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, old := t.Context(), secrets(&test.archived, "old", "old", before)
			entries, err := encodeSecrets(ctx, fake.NewClientset(old[0], old[1]).CoreV1().Secrets(""), "pinnace", []string{"web"}, true)
			require.NoError(t, err)
			archived, err := decodeSecrets(entries)
			require.NoError(t, err)
			client := fake.NewClientset().CoreV1().Secrets("system")
			for _, secret := range test.present {
				_, err := client.Create(ctx, secret, metav1.CreateOptions{})
				require.NoError(t, err)
			}
			services := fake.NewClientset(&corev1.Service{Name: "pinnace", CreationTimestamp: test.installed}).CoreV1().Services("")
			if test.restoredBefore {
				require.NoError(t, archived.markRestored(ctx, services, "pinnace"))
			}
			// A second restore must change nothing more.
			var warnings string
			for range 2 {
				service, err := services.Get(ctx, "pinnace", metav1.GetOptions{})
				require.NoError(t, err)
				plan := &secretPlan{client: client, service: service, backupTime: backupTime, exact: test.exact, sameDatabase: test.sameDatabase}
				require.NoError(t, plan.compute(ctx, archived))
				require.NoError(t, plan.apply(ctx))
				require.NoError(t, archived.markRestored(ctx, services, "pinnace"))
				warnings += strings.Join(plan.Warnings, "\n")
			}
			if !strings.Contains(warnings, test.warning) || (warnings == "") != (test.warning == "") {
				t.Errorf("got warnings %q, want %q", warnings, test.warning)
			}
			ca, err := client.Get(ctx, "pinnace-ca-web", metav1.GetOptions{})
			require.NoError(t, err)
			got, err := casecrets.Decode(ca)
			require.NoError(t, err)
			if got.Active().ID() != test.want.Active().ID() || got.KeysNotIn(test.want)+test.want.KeysNotIn(got) != "" {
				t.Errorf("got keys %s, want %s", got.KeysNotIn(keyring.Ring{}), test.want.KeysNotIn(keyring.Ring{}))
			}
			key, err := client.Get(ctx, projection.Name, metav1.GetOptions{})
			require.NoError(t, err)
			all, err := client.List(ctx, metav1.ListOptions{})
			require.NoError(t, err)
			if string(key.Data["key"]) != test.projectionKey || len(all.Items) != 2+test.saved {
				t.Errorf("got projection key %q and %d saved Secrets, want %q and %d", key.Data["key"], len(all.Items)-2, test.projectionKey, test.saved)
			}
		})
	}
}

func TestParseServerArgs(t *testing.T) {
	t.Setenv("ETCD", "https://b:2379")
	got, err := parseServerArgs([]string{"aggregated", "--v", "2", "--allow-privileged", "--etcd-servers", "https://a:2379,$(ETCD)", "--etcd-prefix=/$$(ETCD)"}, "a/b")
	require.NoError(t, err)
	if strings.Join(got.etcd.Endpoints, " ") != "https://a:2379 https://b:2379" || got.etcd.Prefix != "/$(ETCD)" || got.service != "a/b" {
		t.Errorf("got %+v", got)
	}
	if _, err := parseServerArgs([]string{"aggregated", "--data-dir=/data"}, "a/b"); err == nil || !strings.Contains(err.Error(), "embedded etcd") {
		t.Errorf("got %v, want an error about embedded etcd", err)
	}
}
