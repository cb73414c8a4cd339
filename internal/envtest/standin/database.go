// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/pinnace-io/pinnace/internal/envtest/standin/etcdrole"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// RunDatabase runs etcd alone until ctx is done. The stand-in for etcd starts this role, with its own flags, if a client
// arrives while no server has the database open.
func RunDatabase(ctx context.Context, args []string) error {
	database, err := etcdrole.InheritedDatabase(args)
	if err != nil {
		return err
	}
	// Compaction is left to the clients, as with a real etcd.
	embedded, err := etcd.Start(ctx, etcd.EmbeddedConfig{
		DataDir: filepath.Join(database.DataDir, datadir.EtcdDir), CompactionInterval: -1, Test: database.Settings,
	})
	if err != nil {
		return err
	}
	select {
	case <-ctx.Done():
	case err = <-embedded.Err():
	}
	return errors.Join(err, embedded.Close(context.WithoutCancel(ctx)))
}
