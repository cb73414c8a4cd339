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

// aggregatedStartTimeout is the time limit for starting a server. It is long because other scenarios run at the same time.
const aggregatedStartTimeout = 2 * time.Minute

// Aggregated starts one kube-apiserver per profile, with Pinnace in aggregated mode. Requests go to kube-apiserver.
type Aggregated struct {
	pool

	// Assets is the directory of the Kubernetes binaries. It defaults to kube.Assets().
	Assets string
	// Program is the path of the pinnace binary. Each server needs its own process because feature gates are global.
	Program string
	// Renamed makes Pinnace serve renamed API groups. Otherwise it takes over certificates.k8s.io/v1, and
	// kube-apiserver serves apps.
	Renamed bool
	// Log receives progress messages.
	Log func(format string, args ...any)
}

// Target implements parity.Servers.
func (a *Aggregated) Target(ctx context.Context, requirements parity.Requirements) (*parity.Target, error) {
	requirements.Etcd = true
	return a.get(requirements, func() (*parity.Target, error) {
		ctx := context.WithoutCancel(ctx)
		theirs, ours := parity.FeatureGates(requirements.Profile)
		clusterArgs, args := kube.HostArgs("--feature-gates="+theirs), []string{}
		if !a.Renamed {
			// Do not use kube.TakeoverArgs, which disables the PodCertificateRequest feature gate. kube-apiserver would then drop
			// podCertificate volumes from DaemonSets, but the recorded responses contain those volumes. kube.TakeoverArgs is
			// tested in test/integration/aggregated.
			clusterArgs = []string{"--feature-gates=" + theirs, "--runtime-config=certificates.k8s.io/v1=false"}
			args = append(args, "--api-group-suffix=")
		}
		if ours != "" {
			args = append(args, "--feature-gates="+ours)
		}
		a.Log("starting kube-apiserver with %v, and Pinnace in aggregated mode with %v", clusterArgs, args)
		cluster := &kube.Cluster{Assets: a.Assets, Args: clusterArgs}
		if err := cluster.Start(ctx); err != nil {
			return nil, err
		}
		a.onStop(cluster.Stop)
		admin, err := cluster.User("admin", "system:masters")
		if err != nil {
			return nil, err
		}
		// Both servers share one etcd, because scenarios access it directly.
		server := &envtest.Environment{Cluster: admin, Program: a.Program, Args: append(args, "--etcd-servers="+cluster.EtcdEndpoint()), StartTimeout: aggregatedStartTimeout}
		if _, err := server.Start(ctx); err != nil {
			return nil, err
		}
		a.onStop(server.Stop)
		target := &parity.Target{Name: "pinnace", User: cluster.User, Etcd: cluster.Etcd(), Kubectl: cluster.Kubectl()}
		if a.Renamed {
			target.Renaming = parity.NewRenaming()
		}
		return target, nil
	})
}
