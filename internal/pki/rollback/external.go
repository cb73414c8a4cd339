// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rollback

import (
	"context"
	"fmt"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/klog/v2"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// startupKey holds the Timestamp of the last startup.
	startupKey = "rollback.pinnace.dev/last-startup"
	// maxWritesPerSecond is more than etcd can sustain, and a tenth of the rate at which a bumped revision follows the
	// clock.
	maxWritesPerSecond = 100_000
	// minInterval allows for the precision of a Timestamp, and for the clocks of other replicas.
	minInterval = 10 * time.Second
	// maxRestoreAge is how long the restore of a database without a startupKey is recognized.
	maxRestoreAge = 24 * time.Hour
)

// DetectRestore removes the tokens and begins the hold if external etcd was restored since the last startup. Pinnace
// takes no part in such a restore, but sees its revision bump. Call it before the server serves, and whenever it has
// lost track of etcd. wentBack says that it has seen a later revision. The call can be repeated after an interruption.
func (h Hold) DetectRestore(ctx context.Context, now time.Time, wentBack bool) error {
	last, err := h.KV.Get(ctx, h.Prefix+startupKey)
	if err != nil {
		return fmt.Errorf("reading etcd: %w", err)
	}
	startup := h.NoteStartup(now)
	bumped := wasBumped(last.Kvs, last.Header.Revision, now)
	if !wentBack && !bumped {
		// A full database rejects the write, and the server must start so that space can be freed.
		if _, err := h.KV.Do(ctx, startup); err != nil {
			klog.FromContext(ctx).Error(err, "Failed to record the startup in etcd")
		}
		return nil
	}
	writes := []clientv3.Op{clientv3.OpPut(h.Prefix+HoldKey, NewHold(now)), startup}
	if h.WithLogins {
		writes = append(writes, clientv3.OpPut(h.Prefix+LoginsKey, string(HoldLogins(now).Value())))
	}
	if bumped { // an etcd that has lost all its data has gone back too
		writes = append(writes, h.noteRestore())
	}
	removed, err := h.removeTokens(ctx, last.Header.Revision)
	if err == nil {
		_, err = h.KV.Txn(ctx).Then(writes...).Commit()
	}
	if err != nil {
		return fmt.Errorf("etcd was restored, so its tokens must be removed and self-renewal put on hold: %w", err)
	}
	klog.FromContext(ctx).Error(nil, "WARNING: etcd was restored, so its tokens are removed and renewals are on hold; "+Remedy,
		"removedTokens", removed, "loginsOnHold", h.WithLogins)
	return nil
}

// NoteStartup returns the operation after which DetectRestore takes the present revision for granted.
func (h Hold) NoteStartup(now time.Time) clientv3.Op {
	return clientv3.OpPut(h.Prefix+startupKey, Timestamp(now))
}

// wasBumped reports whether the revision has advanced further since the last startup than writes can explain. A restore
// sets it to the Unix time in microseconds.
func wasBumped(lastStartup []*mvccpb.KeyValue, revision int64, now time.Time) bool {
	if len(lastStartup) == 0 {
		return now.Sub(time.UnixMicro(revision)).Abs() < maxRestoreAge
	}
	started, _ := time.Parse(time.RFC3339, string(lastStartup[0].Value))
	elapsed := max(now.Sub(started).Abs(), minInterval)
	return float64(revision-lastStartup[0].ModRevision) > elapsed.Seconds()*maxWritesPerSecond
}

// removeTokens deletes the tokens that existed at a revision. Later ones are from a replica that has already finished
// this step.
func (h Hold) removeTokens(ctx context.Context, revision int64) (removed int, _ error) {
	for _, prefix := range []string{pkiv1alpha1.GroupName + "/enrollmenttokens/", bootstrapTokens} {
		tokens, err := h.KV.Get(ctx, h.Prefix+prefix,
			clientv3.WithPrefix(), clientv3.WithKeysOnly(), clientv3.WithRev(revision))
		if err != nil {
			return 0, err
		}
		for _, token := range tokens.Kvs {
			if key := string(token.Key); IsEnrollmentToken(key) || IsBootstrapToken(key) {
				if _, err := h.KV.Delete(ctx, key); err != nil {
					return 0, err
				}
				removed++
			}
		}
	}
	return removed, nil
}
