// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"bytes"
	"encoding/json"
	"path/filepath"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/pinnace-io/pinnace/internal/etcd/dbfile"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// MarkRolledBack removes the tokens of a data directory that was restored from a copy, and puts self-renewal on hold.
// The caller must have locked the directory, and just bumped its revision.
func MarkRolledBack(dataDir string) error {
	return (&trustMerger{restored: dataDir}).withdrawCredentials("")
}

// withdrawCredentials removes the tokens that may have been used or deleted since the backup, and decides whether
// self-renewal is on hold. current is the data directory whose revocations were all kept, or empty if there is none.
func (m *trustMerger) withdrawCredentials(current string) error {
	dir := filepath.Join(m.restored, datadir.EtcdDir)
	custom := readCustomPrefixes(dir)
	isRelevant := func(key string) bool {
		isToken := rollback.IsEnrollmentToken(key) || rollback.IsBootstrapToken(key) || rollback.IsACMEGrant(key)
		isBuiltInToken := isToken && !custom.contains(key)
		return key == rollback.HoldKey || key == rollback.EndedHoldKey || isBuiltInToken
	}
	restored, replaced := map[string]*mvccpb.KeyValue{}, map[string]*mvccpb.KeyValue{}
	err := dbfile.Read(dir, isRelevant, func(kv *mvccpb.KeyValue) { restored[string(kv.Key)] = kv })
	if err == nil && current != "" {
		err = dbfile.Read(filepath.Join(current, datadir.EtcdDir), isRelevant, func(kv *mvccpb.KeyValue) {
			replaced[string(kv.Key)] = kv
		})
	}
	if err != nil {
		return err
	}
	writer, err := dbfile.NewWriter(dir)
	if err != nil {
		return err
	}
	if previous := restored[rollback.HoldKey]; current == "" || m.revivesRenewals || replaced[rollback.HoldKey] != nil {
		writer.Put(rollback.HoldKey, []byte(rollback.Timestamp(time.Now())), previous)
		m.warnf("self-renewal of the certificates issued so far is on hold, and ACME credentials are suspended. Start the server, %s", rollback.Remedy)
	} else if previous != nil {
		writer.Put(rollback.HoldKey, nil, previous)
	}
	// An account may have been withdrawn, or got another key, since the backup. Without the replaced database, the hold
	// covers that.
	for key, kv := range replaced {
		isKept := rollback.IsACMEGrant(key) || key == rollback.EndedHoldKey
		if isKept && kv.ModRevision >= restored[key].GetModRevision() &&
			!bytes.Equal(kv.Value, restored[key].GetValue()) {
			writer.Put(key, kv.Value, restored[key])
		}
	}
	var enrollment, bootstrap, acme int
	for key, stored := range restored {
		switch {
		case rollback.IsEnrollmentToken(key):
			enrollment++
		case rollback.IsBootstrapToken(key) && !bytes.Equal(stored.Value, replaced[key].GetValue()):
			bootstrap++
		case rollback.IsACMEGrant(key) && current != "" && replaced[key] == nil:
			acme++
		default:
			continue
		}
		writer.Put(key, nil, stored)
	}
	if enrollment > 0 {
		m.notef("Enrollment tokens are not restored, because they may have been used. The backup had %d.", enrollment)
	}
	if bootstrap > 0 {
		m.notef("Bootstrap tokens that may have been deleted or changed are not restored. The backup had %d.", bootstrap)
	}
	if acme > 0 {
		m.notef("ACME credentials and accounts that the replaced database lacks are not restored. That omits %d.", acme)
	}
	return writer.Close()
}

// checkReturningRecords looks at the restored keys that the replaced database lacks. Deleting a record ends its
// self-renewal, and a database that lacks one can also be older than the backup.
func (m *trustMerger) checkReturningRecords(returning map[string]*mvccpb.KeyValue) error {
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
		m.warnf("records that the replaced database lacks are back, and %d of them may allow self-renewal. "+
			"If they were deleted on purpose, revoke their certificates", renewable+encrypted)
	}
	return err
}
