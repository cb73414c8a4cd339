// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

var servers = map[string]*rest.Config{}

const upstream = "kube-apiserver"

func TestMain(m *testing.M) { os.Exit(run(m)) }

func run(m *testing.M) (code int) {
	ctx := context.Background()
	var stops []func(context.Context) error
	defer func() {
		for _, stop := range slices.Backward(stops) {
			if err := stop(ctx); err != nil {
				fmt.Fprintln(os.Stderr, "teardown failed:", err)
				code = 1
			}
		}
	}()
	start := func(args ...string) (*rest.Config, error) {
		server := &envtest.Environment{Args: args, StartTimeout: require.Timeout, StopTimeout: require.Timeout}
		config, err := server.Start(ctx)
		stops = append(stops, server.Stop)
		return config, err
	}
	var err error
	if servers["standalone"], err = start(); err != nil {
		fmt.Fprintln(os.Stderr, "setup failed:", err)
		return 1
	}
	if _, missing := kube.Assets(); missing != nil {
		fmt.Fprintln(os.Stderr, "testing only the standalone server:", missing)
		return m.Run()
	}
	etcd, cluster := &kube.Cluster{EtcdOnly: true}, &kube.Cluster{}
	stops = append(stops, etcd.Stop, cluster.Stop)
	err = etcd.Start(ctx)
	for range 2 {
		if err == nil {
			servers["two replicas"], err = start("--etcd-servers=" + etcd.EtcdEndpoint())
		}
	}
	if err == nil {
		servers[upstream], err = startCluster(ctx, cluster)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "setup failed:", err)
		return 1
	}
	return m.Run()
}

// startCluster starts a kube-apiserver with only the namespace controller and the garbage collector. Other controllers would
// create pods and other objects.
func startCluster(ctx context.Context, cluster *kube.Cluster) (*rest.Config, error) {
	if err := cluster.Start(ctx); err != nil {
		return nil, err
	}
	config, err := cluster.User("admin", "system:masters")
	return config, errors.Join(err, cluster.StartControllerManager(ctx, "--controllers=namespace-controller,garbage-collector-controller"))
}

func onEach(t *testing.T, test func(*testing.T, *rest.Config)) {
	t.Helper()
	t.Parallel()
	if _, err := kube.Assets(); err != nil {
		t.Run(upstream, func(t *testing.T) { t.Skip(err) })
	}
	for name, config := range servers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, config)
		})
	}
}
