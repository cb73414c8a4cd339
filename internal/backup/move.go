// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	"github.com/pinnace-io/pinnace/internal/pki/etcdkeys"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// moveKey exists below the target's prefix until a move is complete. It holds the claim that the CA keys get.
	moveKey = "rollback.pinnace.dev/move"
	// moveTimeout limits each request to the target, whose client would otherwise wait for as long as it is unavailable.
	moveTimeout = time.Minute
)

// Move copies the embedded database of a standalone server to an empty prefix of an external etcd. The caller must have locked
// DataDir.
//
// Storing the copy's claim beside the CA keys commits the move. Before that, the embedded database is unchanged and in force.
// After it, the keys accept only the copy. No server starts on a copy that still has moveKey.
type Move struct {
	DataDir string
	Target  *etcd.External
	// Prefix is the server's --etcd-prefix. The embedded database can have another one.
	Prefix   string
	Progress Progress
}

func (m Move) key(relative string) string { return m.Prefix + "/" + relative }

func (m Move) recordKey() string { return etcdkeys.Binding(m.Prefix, pkiv1alpha1.GroupName) }

// Check fails if the target has the incomplete data of a move.
func (m Move) Check(ctx context.Context) error {
	unfinished, err := m.unfinished(ctx)
	if err == nil && unfinished != nil {
		return fmt.Errorf("the move to %s in %s is not complete: start the server that had the embedded etcd, with %s", m.Prefix, m.Target, datadir.MoveFlag)
	}
	return err
}

// Run begins a move, or continues one that was interrupted. Without an embedded database, it is like Check.
func (m Move) Run(ctx context.Context) error {
	keys := binding.DataDir(m.DataDir)
	claim, err := keys.Load(ctx)
	if err != nil {
		return err
	}
	unfinished, err := m.unfinished(ctx)
	if err != nil {
		return err
	}
	if unfinished != nil && binding.ParseClaim(unfinished).Equal(claim) {
		return m.finish(ctx, unfinished)
	}
	if !datadir.HasDatabase(m.DataDir) {
		return m.Check(ctx)
	}
	if unfinished == nil || binding.ParseClaim(unfinished).Database != claim.Database {
		if err := m.checkUnused(ctx, claim); err != nil {
			return fmt.Errorf("%s: %w", datadir.MoveFlag, err)
		}
	}
	var marker []byte
	offline := offlineEtcd{scratchDirs: []string{os.TempDir()}, freeBytes: datadir.FreeBytes, progress: m.Progress}
	err = offline.withEtcd(ctx, filepath.Join(m.DataDir, datadir.EtcdDir), func(_ string, embedded *etcd.Embedded) (err error) {
		marker, err = m.copyDatabase(ctx, embedded, claim, unfinished)
		return err
	})
	if err != nil {
		return fmt.Errorf("%s: %w", datadir.MoveFlag, err)
	}
	if err := keys.Swap(ctx, claim, binding.ParseClaim(marker)); err != nil {
		return err
	}
	return m.finish(ctx, marker)
}

// unfinished returns the value of moveKey, or nil.
func (m Move) unfinished(ctx context.Context) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	response, err := m.Target.KV().Get(ctx, m.key(moveKey))
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", m.Target, err)
	} else if len(response.Kvs) == 0 {
		return nil, nil
	}
	return response.Kvs[0].Value, nil
}

// checkUnused comes before the other checks, whose remedies would be in vain.
func (m Move) checkUnused(ctx context.Context, claim binding.Claim) error {
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	found, err := m.Target.KV().Txn(ctx).Then(
		clientv3.OpGet(m.key(""), clientv3.WithPrefix(), clientv3.WithCountOnly()), clientv3.OpGet(m.recordKey())).Commit()
	if err != nil {
		return fmt.Errorf("reading %s: %w", m.Target, err)
	}
	keys := found.Responses[0].GetResponseRange().GetCount()
	for _, record := range found.Responses[1].GetResponseRange().GetKvs() {
		if claim.Names(record.Value) {
			return fmt.Errorf("%s in %s already has this server's database, so the one in %s is a copy: remove the flag, and move that directory away",
				m.Prefix, m.Target, filepath.Join(m.DataDir, datadir.EtcdDir))
		} else if string(record.Value) == binding.RefusedRecord {
			keys--
		}
	}
	if keys > 0 {
		return m.inUse()
	}
	return nil
}

func (m Move) inUse() error {
	return fmt.Errorf("%s in %s is in use: choose another --etcd-prefix, or another etcd", m.Prefix, m.Target)
}

// copyDatabase returns the value of moveKey. It checks everything that it can before its first write.
func (m Move) copyDatabase(ctx context.Context, embedded *etcd.Embedded, claim binding.Claim, unfinished []byte) ([]byte, error) {
	m.Progress.printf("Reading the embedded database")
	source, err := readMoveSource(ctx, embedded, claim)
	if err != nil {
		return nil, err
	}
	if source.prefix != m.Prefix && source.encrypted {
		return nil, fmt.Errorf("objects that are encrypted at rest can be read only under their present prefix: set --etcd-prefix=%s", source.prefix)
	}
	marker, err := json.Marshal(source.claim)
	if err != nil {
		return nil, err
	}
	target := moveTarget{Move: m, marker: string(marker)}
	if err := target.checkRevision(ctx, source.revision); err != nil {
		return nil, err
	}
	if unfinished != nil {
		m.Progress.printf("Discarding the data of an interrupted move")
		err = target.restart(ctx, string(unfinished))
	} else {
		err = target.reserve(ctx)
	}
	if err != nil {
		return nil, err
	}
	if err := target.passRevision(ctx, source.revision); err != nil {
		return nil, err
	}
	if err := target.copyKeys(ctx, source); err != nil {
		return nil, err
	}
	return marker, target.commit(ctx, clientv3.OpPut(m.recordKey(), string(source.record)))
}

// finish can be repeated. It sets the embedded database aside, so that no backup takes it for the server's data.
func (m Move) finish(ctx context.Context, marker []byte) error {
	dir := filepath.Join(m.DataDir, datadir.EtcdDir)
	aside := filepath.Join(dir, datadir.MovedPrefix+time.Now().UTC().Format(timeLayout))
	if err := rename(etcddatadir.ToMemberDir(dir), aside); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	// Without a record of a startup, the target's high revision could pass for a restore.
	startup := rollback.Hold{Prefix: m.key("")}.NoteStartup(time.Now())
	target := moveTarget{Move: m, marker: string(marker)}
	if err := target.commit(ctx, startup, clientv3.OpDelete(m.key(moveKey))); err != nil {
		return err
	}
	m.Progress.printf("Moved the database to %s in %s. You can delete %s, and remove %s", m.Prefix, m.Target, dir, datadir.MoveFlag)
	return nil
}
