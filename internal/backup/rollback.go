// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"path/filepath"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/etcd/dbfile"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// MarkRolledBack bumps the revision of a data directory that was restored from a copy, removes its tokens, and puts
// self-renewal and logins on hold. It returns the new revision. The caller must have locked the directory.
func MarkRolledBack(ctx context.Context, dataDir string) (int64, error) {
	revision, err := renumberBackup(ctx, filepath.Join(dataDir, datadir.EtcdDir), stagedBackup{})
	if err != nil {
		return 0, err
	}
	return revision, (&trustMerger{restored: dataDir}).withdrawCredentials("", rollback.RestoredDatabase)
}

// storedGrants holds the tokens and ACME objects of a database, and the keys in which restores keep their state.
type storedGrants map[string]*mvccpb.KeyValue

func readGrants(dir string, custom customPrefixes) (storedGrants, error) {
	isRelevant := func(key string) bool {
		isGrant := rollback.IsEnrollmentToken(key) || rollback.IsBootstrapToken(key) || isACMEState(key)
		isState := slices.Contains([]string{
			rollback.HoldKey, rollback.EndedHoldKey, rollback.LoginsKey, rollback.RestoredKey, baselineKey, markersSinceKey, stagedKey,
			etcdkeys.SignersFile,
		}, key)
		return isState || (isGrant && !custom.contains(key))
	}
	grants := storedGrants{}
	return grants, dbfile.Read(dir, isRelevant, func(kv *mvccpb.KeyValue) { grants[string(kv.Key)] = kv })
}

// side takes the zero time for the replaced database.
func (g storedGrants) side(backedUp, now time.Time) side {
	s := side{entries: map[string][]byte{}, backedUp: backedUp}
	s.markersSince = markersSince(g[baselineKey].GetValue(), g[markersSinceKey].GetValue(), cmp.Or(backedUp, now))
	for key, kv := range g {
		if isACMEState(key) {
			s.entries[key] = kv.Value
		}
	}
	return s
}

func (g storedGrants) logins() rollback.Logins {
	return rollback.ParseLogins(g[rollback.LoginsKey].GetValue())
}

func (g storedGrants) lastHold() string {
	return string(cmp.Or(g[rollback.HoldKey], g[rollback.EndedHoldKey]).GetValue())
}

// withdrawCredentials removes the tokens that may have been used or deleted since the backup, merges the ACME objects,
// and decides whether self-renewal and logins are on hold. current is the data directory whose revocations were all
// kept, or empty if there is none. It also stores what was restored.
func (m *trustMerger) withdrawCredentials(current string, what rollback.Restored) error {
	dir := filepath.Join(m.restored, datadir.EtcdDir)
	custom := readCustomPrefixes(dir)
	var replaced storedGrants
	logins := loginStates{backup: m.backup}
	restored, err := readGrants(dir, custom)
	if err == nil && current != "" {
		replaced, err = readGrants(filepath.Join(current, datadir.EtcdDir), custom)
	}
	if err == nil && current != "" {
		logins.storedRevision, err = dbfile.RevisionBound(filepath.Join(current, datadir.EtcdDir))
	}
	if err != nil {
		return err
	}
	now := time.Now()
	logins.archived, logins.stored = restored.logins(), replaced.logins()
	logins.lastBump = replaced[stagedKey].GetModRevision()
	mergedLogins := logins.merged(now)
	// A copy from before the archive's hold lacks the same revocations.
	holdContinues := replaced[rollback.HoldKey] != nil || (restored[rollback.HoldKey] != nil && restored.lastHold() != replaced.lastHold())
	merged := mergeGrants(grantStates{
		archived:  restored.side(m.backup.CreatedAt, now),
		stored:    replaced.side(time.Time{}, now),
		base:      parseBaseline(replaced[baselineKey].GetValue(), replaced.lastHold()),
		complete:  current != "",
		needsHold: mergedLogins.Held || m.revivesRenewals || holdContinues,
	}, now)
	ended := replaced[rollback.EndedHoldKey]
	if m.backup.Final { // only the archive's own hold goes on
		ended = restored[rollback.EndedHoldKey]
		if restored[rollback.HoldKey] == nil && !mergedLogins.Held && !m.revivesRenewals {
			merged.hold = ""
		} else if merged.hold == "" {
			merged.hold = rollback.NewHold(now)
		}
	}
	m.Notes = append(m.Notes, merged.Notes...)
	m.Warnings = append(m.Warnings, merged.Warnings...)

	// want has the keys that remain of those in restored, and the keys that are added.
	want := merged.entries
	want[stagedKey] = restored[stagedKey].GetValue() // a pending restore may be applied again after a crash
	want[rollback.RestoredKey] = []byte(what)
	want[rollback.EndedHoldKey] = ended.GetValue()
	want[etcdkeys.SignersFile] = cmp.Or(replaced[etcdkeys.SignersFile], restored[etcdkeys.SignersFile]).GetValue()
	want[rollback.LoginsKey] = mergedLogins.Value()
	if !merged.markersSince.IsZero() {
		want[markersSinceKey] = []byte(rollback.Timestamp(merged.markersSince))
	}
	if merged.hold != "" {
		want[rollback.HoldKey] = []byte(merged.hold)
		m.warnf("self-renewal of the certificates issued so far is on hold, and ACME credentials are suspended. Start the server, %s", rollback.Remedy)
	}
	if mergedLogins.Held {
		m.warnf("logins are on hold too: %s", rollback.LoginsNotice)
	}
	m.keepUnchangedTokens(restored, replaced, want)
	return restored.replace(dir, want)
}

// replace leaves exactly the wanted keys in the database from which g was read.
func (g storedGrants) replace(dir string, want map[string][]byte) error {
	writer, err := dbfile.NewWriter(dir)
	if err != nil {
		return err
	}
	for _, key := range sets.List(sets.KeySet(g).Union(sets.KeySet(want))) {
		if !bytes.Equal(want[key], g[key].GetValue()) {
			writer.Put(key, want[key], g[key])
		}
	}
	return writer.Close()
}

// keepUnchangedTokens adds the bootstrap tokens that are the same in both databases to kept, and reports the other tokens.
func (m *trustMerger) keepUnchangedTokens(restored, replaced storedGrants, kept map[string][]byte) {
	var enrollment, bootstrap int
	for key, kv := range restored {
		switch {
		case rollback.IsEnrollmentToken(key):
			enrollment++
		case rollback.IsBootstrapToken(key) && bytes.Equal(kv.Value, replaced[key].GetValue()):
			kept[key] = kv.Value
		case rollback.IsBootstrapToken(key):
			bootstrap++
		}
	}
	if enrollment > 0 {
		m.notef("Enrollment tokens are not restored, because they may have been used. The backup had %d.", enrollment)
	}
	if bootstrap > 0 {
		m.notef("Bootstrap tokens that may have been deleted or changed are not restored. The backup had %d.", bootstrap)
	}
}

// checkReturningRecords looks at the restored keys that the server's latest database lacks. Deleting a record can end its
// self-renewal, and a database that lacks one can also be older than the backup.
func (m *trustMerger) checkReturningRecords(latest string, returning map[string]*mvccpb.KeyValue) error {
	var renewable, encrypted int
	isReturning := func(key string) bool { return returning[key] != nil && resourceOf(key) == records }
	err := dbfile.Read(filepath.Join(m.restored, datadir.EtcdDir), isReturning, func(kv *mvccpb.KeyValue) {
		var record pkiv1alpha1.IssuedCertificate
		if json.Unmarshal(kv.Value, &record) != nil {
			encrypted++ // usually deleted by a cleanup, which must not put a fleet on hold
		} else if record.Spec.SelfRenewal != nil && record.Spec.NotAfter.After(time.Now()) {
			renewable++
		}
	})
	m.revivesRenewals = m.revivesRenewals || renewable > 0
	if renewable+encrypted > 0 {
		m.warnf("records that the %s lacks are back, and %d of them may allow self-renewal. "+
			"If they were deleted on purpose, revoke their certificates", latest, renewable+encrypted)
	}
	return err
}
