// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/parity"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// behindTimeout bounds a start: the machine plays on another server meanwhile.
const behindTimeout = 2 * time.Minute

// Behind starts Pinnace behind kube-apiservers, one of each a profile. Requests go to kube-apiserver.
type Behind struct {
	fleet

	// Assets is the directory of the binaries, that of kube.Assets when empty.
	Assets string
	// Program is a built pinnace: feature gates are a matter of the whole process.
	Program string
	// Renamed serves the groups under names of their own. Otherwise certificates.k8s.io/v1 is taken over, and the other group is
	// kube-apiserver's.
	Renamed bool
	// Log tells what is being waited for.
	Log func(format string, args ...any)
}

// Target implements parity.Servers.
func (b *Behind) Target(ctx context.Context, need parity.Need) (*parity.Target, error) {
	need.Etcd = true
	return b.get(need, func() (*parity.Target, error) {
		ctx := context.WithoutCancel(ctx)
		theirs, ours := parity.FeatureGates(need.Profile)
		clusterArgs, args := kube.HostArgs("--feature-gates="+theirs), []string{}
		if !b.Renamed {
			// Not kube.TakeoverArgs: its feature gate makes the host drop podCertificate volumes from its own DaemonSets,
			// and the recordings have them. test/integration/aggregated tests that configuration.
			clusterArgs = []string{"--feature-gates=" + theirs, "--runtime-config=certificates.k8s.io/v1=false"}
			args = append(args, "--api-group-suffix=")
		}
		if ours != "" {
			args = append(args, "--feature-gates="+ours)
		}
		b.Log("starting kube-apiserver with %v, and Pinnace in aggregated mode with %v", clusterArgs, args)
		cluster := &kube.Cluster{Assets: b.Assets, Args: clusterArgs}
		if err := cluster.Start(ctx); err != nil {
			return nil, err
		}
		b.onStop(cluster.Stop)
		admin, err := cluster.User("admin", "system:masters")
		if err != nil {
			return nil, err
		}
		// One etcd for both, as scenarios look into it.
		server := &envtest.Environment{Cluster: admin, Program: b.Program, Args: append(args, "--etcd-servers="+cluster.EtcdEndpoint()), StartTimeout: behindTimeout}
		if _, err := server.Start(ctx); err != nil {
			return nil, err
		}
		b.onStop(server.Stop)
		target := &parity.Target{Name: "pinnace", User: cluster.User, Etcd: cluster.Etcd(), Kubectl: cluster.Kubectl()}
		if b.Renamed {
			target.Renaming = parity.NewRenaming()
		}
		return target, nil
	})
}
