// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"encoding/json"
	"path/filepath"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	clockKey = "rollback.pinnace.dev/clock"
	// outage is how far the fixture's clock record was behind the system clock.
	outage = 30 * 24 * time.Hour
	// Both bootstrap tokens have expired, but only the second had at the time of the clock record. The cleaner goes by name.
	expiredInOutage     = "aaaaaa"
	expiredBeforeOutage = "bbbbbb"
)

func clockFixture(release string) string { return filepath.Join("testdata", release, "clock.zip") }

// clockRecord is the released format.
type clockRecord struct {
	Time  time.Time     `json:"time"`
	Doubt time.Duration `json:"doubt,omitempty"`
	Lead  time.Duration `json:"lead,omitempty"`
	// Created is the date of the database.
	Created time.Time `json:"created,omitzero"`
}

func (r *recorder) readClock(t *testing.T) clockRecord {
	t.Helper()
	database, stop := r.openDatabase(t)
	defer stop()
	stored, err := database.Get(t.Context(), clockKey)
	require.NoError(t, err)
	if len(stored.Kvs) == 0 {
		t.Fatalf("etcd has no key %s", clockKey)
	}
	var record clockRecord
	require.NoError(t, json.Unmarshal(stored.Kvs[0].Value, &record))
	return record
}

func (r *recorder) writeClock(t *testing.T, record clockRecord) {
	t.Helper()
	database, stop := r.openDatabase(t)
	defer stop()
	value, err := json.Marshal(record)
	require.NoError(t, err)
	_, err = database.Put(t.Context(), clockKey, string(value))
	require.NoError(t, err)
}

// recordClock archives the data directory of a server that has started after a long outage, and does not trust the system clock yet.
func recordClock(t *testing.T) {
	t.Helper()
	r := newRecorder(t, *recordWith)
	r.writeFile(t, "signers.yaml", []byte(enrollmentSigners))
	r.writeLongLivedCA(t, serverPKI)
	r.writeLongLivedCA(t, webPKI)
	// Without bootstrapAuthFlag, the server does not delete expired tokens.
	env := startStandalone(t, r.dir, *recordWith)
	secrets := kubernetes.NewForConfigOrDie(env.Config).CoreV1().Secrets(metav1.NamespaceSystem)
	for id, age := range map[string]time.Duration{expiredInOutage: outage / 2, expiredBeforeOutage: outage * 2} {
		_, err := secrets.Create(t.Context(), bootstrapSecret(id, time.Now().Add(-age).UTC().Format(time.RFC3339)), metav1.CreateOptions{})
		require.NoError(t, err)
	}
	require.NoError(t, env.Stop(t.Context()))

	// Simulate the outage. The released binary then writes the record again: with a lead, and at the next startup also with a doubt.
	record := r.readClock(t)
	record.Time = record.Time.Add(-outage)
	r.writeClock(t, record)
	for range 2 {
		require.NoError(t, startStandalone(t, r.dir, *recordWith).Stop(t.Context()))
	}
	pack(t, clockFixture(*recordRelease), r.dir)
}

// TestReleasedClock checks that cleanup continues from the time that a release has stored, and not from the system clock.
func TestReleasedClock(t *testing.T) {
	eachRelease(t, releasesWithGrantStates, func(t *testing.T, release string) {
		r := &recorder{dir: unpack(t, clockFixture(release))}
		released := r.readClock(t)
		if released.Lead.Round(time.Hour) != outage || released.Doubt == 0 {
			t.Fatalf("the released record is %+v, want a lead of %s and a doubt", released, outage)
		}
		dated := releasesWithDatabaseDate.includes(t, release) && !releasesWithDatabaseID.includes(t, release)
		if released.Created.IsZero() == dated {
			t.Fatalf("the released record is %+v, want a date of the database: %t", released, dated)
		}

		started := time.Now()
		env := startStandalone(t, r.dir, "", bootstrapAuthFlag)
		secrets := kubernetes.NewForConfigOrDie(env.Config).CoreV1().Secrets(metav1.NamespaceSystem)
		exists := func(id string) bool {
			_, err := secrets.Get(t.Context(), "bootstrap-token-"+id, metav1.GetOptions{})
			if apierrors.IsNotFound(err) {
				return false
			}
			require.NoError(t, err)
			return true
		}
		require.Until(t, "the deletion of the token that expired before the outage", func() bool { return !exists(expiredBeforeOutage) })
		if !exists(expiredInOutage) {
			t.Error("the token that expired during the outage was deleted")
		}
		require.NoError(t, env.Stop(t.Context()))

		got := r.readClock(t)
		elapsed := got.Time.Sub(released.Time)
		if elapsed <= 0 || elapsed > time.Since(started) {
			t.Errorf("the stored time advanced by %s, want only the time for which the server ran", elapsed)
		}
		if got.Lead != released.Lead || got.Doubt != released.Doubt+elapsed {
			t.Errorf("the record is %+v, want the lead %s and the doubt %s", got, released.Lead, released.Doubt+elapsed)
		}
	})
}
