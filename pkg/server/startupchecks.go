// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	core "github.com/pinnace-io/pinnace/internal/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// clusterKey is the Service that kube-apiserver always creates. Of Pinnace's servers, only those with the test kinds have it.
const clusterKey = options.StoragePrefix + "/services/specs/default/kubernetes"

// refuseClusterEtcd keeps a standalone server's controllers away from the objects of a cluster, which has the same default prefix.
func refuseClusterEtcd(o options.CompletedOptions) core.Feature {
	if o.Cluster != nil || o.Embedded() || o.TestKinds() != nil || o.EtcdPrefixSet || o.Etcd.StorageConfig.Prefix != options.StoragePrefix {
		return core.Feature{}
	}
	return core.Feature{AfterEtcd: func(ctx context.Context, db core.Database) error {
		ctx, cancel := context.WithTimeout(ctx, o.ServerRun.RequestTimeout)
		defer cancel()
		found, err := db.Backend.KV().Get(ctx, clusterKey, clientv3.WithCountOnly())
		if err != nil {
			return fmt.Errorf("looking for a Kubernetes cluster in %s: %w", db.Backend, err)
		}
		if found.Count > 0 {
			return fmt.Errorf("%s holds a Kubernetes cluster under %[2]s, whose CSRs this server would sign and whose objects it would delete: "+
				"set --etcd-prefix=/pinnace to keep the two apart, or --etcd-prefix=%[2]s to share those objects", db.Backend, options.StoragePrefix)
		}
		return nil
	}}
}

// checkNotTestCluster refuses the data directory of a test cluster, whose kinds this server lacks.
func checkNotTestCluster(o options.CompletedOptions) error {
	if o.TestKinds() != nil || !o.NeedsDataDir() || (o.Cluster != nil && o.Extension().StoresNothing()) {
		return nil
	}
	marker := filepath.Join(o.DataDir, datadir.TestClusterMarker)
	if info, err := os.Stat(marker); err == nil && info.Mode().IsRegular() {
		return fmt.Errorf("%s belongs to a test cluster; use another --data-dir, or remove %s", o.DataDir, marker)
	}
	return nil
}
