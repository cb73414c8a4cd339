// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// chartCluster is a host with the chart installed. The chart's replicas run as processes.
type chartCluster struct {
	*hostCluster
	// projected enables projection in the default namespace.
	projected bool
	replicas  []*server
	// direct has an administrator's client for each replica.
	direct []*client
}

// start returns when kube-apiserver is routed to the last replica. The caller must call stop, even after an error.
func (c *chartCluster) start(ctx context.Context, binary string) error {
	manifests := filepath.Join(filepath.Dir(c.kubeconfig), "chart.yaml")
	if err := renderChart(ctx, manifests, c.projected); err != nil {
		return err
	}
	c.cluster.Durable, c.cluster.Args = true, append(c.cluster.Args, commonArgs()...)
	if err := c.startWith(ctx, "--filename="+manifests, "--filename=hack/bench/testdata/aggregateduser.yaml"); err != nil {
		return err
	}
	err := c.cluster.StartControllerManager(ctx, "--kube-api-qps=1000000", "--kube-api-burst=1000000",
		"--controllers=csrapproving,csrsigning,csrcleaner")
	if err != nil {
		return err
	}
	var deployment appsv1.Deployment
	if err := c.admin.get(ctx, "/apis/apps/v1/namespaces/"+installedNamespace+"/deployments/"+installedName, &deployment); err != nil {
		return err
	}
	args, err := c.localArgs(ctx, deployment.Spec.Template.Spec.Containers[0].Args)
	if err != nil {
		return err
	}
	var port int
	for range *deployment.Spec.Replicas {
		if port, err = c.startReplica(ctx, binary, args); err != nil {
			return err
		}
	}
	return c.route(ctx, port)
}

func renderChart(ctx context.Context, path string, projected bool) error {
	manifests := bytes.NewBufferString("apiVersion: v1\nkind: Namespace\nmetadata: {name: " + installedNamespace + "}\n")
	helm := exec.CommandContext(ctx, "helm", "template", installedName, "artifacts/charts/pinnace", "--namespace="+installedNamespace,
		"--values=hack/bench/testdata/aggregatedvalues.yaml")
	if projected {
		helm.Args = append(helm.Args, "--set=daemonSetNamespaces={default}")
	}
	helm.Stdout, helm.Stderr = manifests, os.Stderr
	if err := helm.Run(); err != nil {
		return fmt.Errorf("helm template: %w", err)
	}
	return os.WriteFile(path, manifests.Bytes(), 0o600)
}

// localArgs replaces the arguments that refer to a pod's files and network.
func (c *chartCluster) localArgs(ctx context.Context, podArgs []string) ([]string, error) {
	var signers corev1.ConfigMap
	if err := c.admin.get(ctx, "/api/v1/namespaces/"+installedNamespace+"/configmaps/"+installedName+"-signers", &signers); err != nil {
		return nil, err
	}
	path := filepath.Join(c.cluster.Dir, "signers.yaml")
	args := slices.DeleteFunc(podArgs, func(arg string) bool {
		name, _, _ := strings.Cut(arg, "=")
		return slices.Contains([]string{"--etcd-servers", "--etcd-cafile", "--etcd-certfile", "--etcd-keyfile", "--signers-config"}, name)
	})
	args = append(args, "--etcd-servers="+c.etcd.EtcdEndpoint(), "--signers-config="+path, "--kubeconfig="+c.kubeconfig,
		"--bind-address=127.0.0.1", "--shutdown-delay-duration=0", "--profiling")
	return append(args, commonArgs()...), os.WriteFile(path, []byte(signers.Data["signers.yaml"]), 0o600)
}

// startReplica returns the port of a new replica when that is ready.
func (c *chartCluster) startReplica(ctx context.Context, binary string, args []string) (int, error) {
	port, err := kube.HoldPort()
	if err != nil {
		return 0, err
	}
	log := filepath.Join(c.cluster.Dir, fmt.Sprintf("pinnace-%d.log", len(c.replicas)))
	replica, ended, err := startServer(ctx, port, log, nil, binary, append(args, "--secure-port="+strconv.Itoa(port.Number))...)
	if err != nil {
		return 0, err
	}
	c.replicas = append(c.replicas, replica)
	running, cancel := untilClosed(ctx, ended)
	defer cancel()
	if err := c.awaitReplica(running, port.Number); err != nil {
		text, _ := os.ReadFile(log)
		return 0, fmt.Errorf("starting %s: %w: %s", binary, err, text)
	}
	return port.Number, nil
}

func (c *chartCluster) awaitReplica(ctx context.Context, port int) error {
	config, err := c.cluster.User("admin", "system:masters")
	if err != nil {
		return err
	}
	if config.CAData, err = awaitServingCA(ctx, c.cluster, installedNamespace, installedName+"-serving"); err != nil {
		return err
	}
	config.Host, config.ServerName = "https://127.0.0.1:"+strconv.Itoa(port), installedName+"."+installedNamespace+".svc"
	direct, err := newClient(config)
	if err != nil {
		return err
	}
	c.direct = append(c.direct, direct)
	return direct.await(ctx, "/readyz")
}

func (c *chartCluster) stop(ctx context.Context) (err error) {
	for _, direct := range c.direct {
		direct.close()
	}
	for _, replica := range slices.Backward(c.replicas) {
		err = errors.Join(err, replica.close(ctx))
	}
	return errors.Join(err, c.hostCluster.stop(ctx))
}

func (c *client) get(ctx context.Context, path string, into any) error {
	body, err := c.read(ctx, request{method: http.MethodGet, path: path})
	if err != nil {
		return err
	}
	return json.Unmarshal(body, into)
}
