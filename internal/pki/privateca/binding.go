// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privateca

import (
	"context"
	"errors"
	"fmt"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/server"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// checkDataDir keeps a standalone server from creating a new embedded database beside the keys of a lost one.
func (c Config) checkDataDir(ctx context.Context, s server.Settings) error {
	if s.Standalone == nil || !s.Embedded() || c.IgnoreLosses {
		return nil
	}
	err := binding.DataDir(s.DataDir).CheckEmbedded(ctx)
	if errors.Is(err, binding.ErrOtherDatabase) && datadir.WasMoved(s.DataDir) {
		return fmt.Errorf("the database of %s was moved to external etcd: set --etcd-servers and --etcd-prefix as for the move", s.DataDir)
	}
	return err
}

// checkOwnCA opens a standalone server's own CA only if its keys belong to the database.
func (c Config) checkOwnCA(ctx context.Context, db server.Database, open func() (keyring.Ring, error)) error {
	dir := binding.DataDir(db.Settings.DataDir)
	err := dir.OpenOwnCA(ctx, c.newBinding(db, dir), open)
	if errors.Is(err, binding.ErrOtherDatabase) && !db.Settings.Embedded() && datadir.HasDatabase(db.Settings.DataDir) {
		return fmt.Errorf("%w, and %s has an embedded one: add %s to move it to this etcd, or remove --etcd-servers",
			binding.ErrOtherDatabase, db.Settings.DataDir, datadir.MoveFlag)
	}
	return err
}

// newBinding ties the CA keys to the database, unless it returns nil.
func (c Config) newBinding(db server.Database, claims binding.ClaimStore) *binding.Binding {
	if c.IgnoreLosses {
		return nil
	}
	database := binding.Database{Hold: c.hold(db), Prefix: db.Settings.EtcdPrefix(), Group: pkiv1alpha1.GroupName, Evidence: "namespaces"}
	cluster := db.Settings.Aggregated
	if cluster == nil {
		return &binding.Binding{Database: database, Claims: claims}
	}
	database.Group = kubegroups.WithSuffix(database.Group, cluster.GroupSuffix)
	database.Evidence = database.Group
	return &binding.Binding{Database: database, Claims: claims, Service: cluster.Namespace + "/" + cluster.Service}
}
