// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// shared is the cluster for tests that disrupt neither kube-apiserver nor Pinnace. TestMain sets it.
var shared struct {
	cluster *kube.Cluster
	server  *envtest.Environment
	// openAPI is kube-apiserver's /openapi/v2 before Pinnace is registered.
	openAPI []byte
	// missing is the reason why no cluster could be started.
	missing error
	// allowsTakeover is false if kube-apiserver refuses the takeover flags.
	allowsTakeover bool
}

func TestMain(m *testing.M) { os.Exit(run(m)) }

func run(m *testing.M) (code int) {
	if _, shared.missing = kube.Assets(); shared.missing != nil {
		return m.Run()
	}
	if _, shared.missing = exec.LookPath("helm"); shared.missing != nil {
		return m.Run()
	}
	ctx := context.Background()
	if err := startShared(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "setup failed:", err)
		return 1
	}
	code = m.Run()
	if err := errors.Join(disruptibleHost.stop(ctx), stop(ctx, shared.cluster, shared.server)); err != nil {
		fmt.Fprintln(os.Stderr, "teardown failed:", err)
		return 1
	}
	return code
}

func startShared(ctx context.Context) (err error) {
	if shared.allowsTakeover, err = kube.AllowsTakeover(ctx); err != nil {
		return err
	}
	shared.cluster = &kube.Cluster{Args: kube.KubeadmArgs()}
	if err := shared.cluster.Start(ctx); err != nil {
		return err
	}
	if shared.openAPI, err = openAPI(ctx, shared.cluster); err == nil {
		shared.server, err = startAggregated(ctx, shared.cluster)
	}
	if err != nil {
		return errors.Join(err, shared.cluster.Stop(ctx))
	}
	return nil
}

// start starts a kube-apiserver with extra flags, and an aggregated Pinnace that serves the renamed groups.
func start(ctx context.Context, clusterArgs []string, args ...string) (*kube.Cluster, *envtest.Environment, error) {
	cluster := &kube.Cluster{Args: kube.KubeadmArgs(clusterArgs...)}
	if err := cluster.Start(ctx); err != nil {
		return nil, nil, err
	}
	server, err := startAggregated(ctx, cluster, args...)
	if err != nil {
		return nil, nil, errors.Join(err, cluster.Stop(ctx))
	}
	return cluster, server, nil
}

// startAggregated starts a server and registers its APIServices. Without --kubeconfig, it gets the chart's permissions.
func startAggregated(ctx context.Context, cluster *kube.Cluster, args ...string) (*envtest.Environment, error) {
	return startAggregatedWith(ctx, cluster, nil, args...)
}

func startAggregatedWith(ctx context.Context, cluster *kube.Cluster, change func(*options.Options), args ...string) (*envtest.Environment, error) {
	config, err := cluster.User("admin", "system:masters")
	if err != nil {
		return nil, err
	}
	if flagValue(args, "kubeconfig", "") == "" {
		kubeconfig, err := shippedKubeconfig(ctx, cluster, args...)
		if err != nil {
			return nil, err
		}
		args = append(slices.Clip(args), kubeconfig)
	}
	server := &envtest.Environment{Cluster: config, Args: args, Options: change, StartTimeout: require.Timeout, StopTimeout: require.Timeout}
	_, err = server.Start(ctx)
	server.Config = config // Start takes it from --kubeconfig, but the tests act as an administrator
	return server, err
}

func openAPI(ctx context.Context, cluster *kube.Cluster) ([]byte, error) {
	config, err := cluster.User("admin", "system:masters")
	if err != nil {
		return nil, err
	}
	client, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return nil, err
	}
	return client.RESTClient().Get().AbsPath("/openapi/v2").SetHeader("Accept", "application/json").DoRaw(ctx)
}

func stop(ctx context.Context, cluster *kube.Cluster, server *envtest.Environment) error {
	serverErr := server.Stop(ctx)
	if err := cluster.Stop(ctx); err != nil {
		return err
	}
	return serverErr
}

func needCluster(t *testing.T) {
	t.Helper()
	if shared.missing != nil {
		t.Skip(shared.missing)
	}
}

// otherVersion reports whether the tests run behind another Kubernetes version than the one whose API Pinnace serves.
func otherVersion() bool { return os.Getenv(kube.APIServerVariable) != "" }

func needTakeover(t *testing.T) {
	t.Helper()
	needCluster(t)
	if !shared.allowsTakeover {
		t.Skip("kube-apiserver 1.38 and later do not start with the takeover flags")
	}
}

func user(t *testing.T, name string, groups ...string) *rest.Config {
	t.Helper()
	needCluster(t)
	config, err := shared.cluster.User(name, groups...)
	require.NoError(t, err)
	return config
}

func unique(t *testing.T) string {
	t.Helper()
	name := strings.ToLower(strings.Map(func(r rune) rune {
		if r == '/' || r == '_' {
			return '-'
		}
		return r
	}, t.Name()))
	return name[:min(len(name), 50)]
}
