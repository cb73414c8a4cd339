// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

const (
	hostOverlay  = "artifacts/overlays/renamed-external-etcd"
	hostPolicies = "hack/bench/testdata/hostpolicies.yaml"
	// The overlay sets these. The Service and the service account have the same name.
	installedNamespace = "pinnace-system"
	installedName      = "pinnace"
)

// hostCluster is a kube-apiserver with Pinnace's manifests, and a second etcd for Pinnace. It runs no pods.
type hostCluster struct {
	cluster, etcd *kube.Cluster
	admin         *client
	// kubeconfig is the path of the service account's kubeconfig.
	kubeconfig string
}

func newHostCluster(assets, dir string) *hostCluster {
	return &hostCluster{
		cluster:    &kube.Cluster{Assets: assets, Dir: filepath.Join(dir, "host")},
		etcd:       &kube.Cluster{Assets: assets, Dir: filepath.Join(dir, "etcd"), Durable: true, EtcdOnly: true},
		kubeconfig: filepath.Join(dir, "pinnace.kubeconfig"),
	}
}

// startWith starts the processes and applies the manifests that kubectl's flags name. The caller must call stop, even after an error.
func (h *hostCluster) startWith(ctx context.Context, sources ...string) error {
	for _, c := range []*kube.Cluster{h.etcd, h.cluster} {
		if err := os.MkdirAll(c.Dir, 0o700); err != nil {
			return err
		}
		if err := c.Start(ctx); err != nil {
			return err
		}
	}
	admin, err := h.cluster.User("admin", "system:masters")
	if err != nil {
		return err
	}
	if h.admin, err = newClient(admin); err != nil {
		return err
	}
	for _, source := range sources {
		if err := h.apply(ctx, source); err != nil {
			return err
		}
	}
	account, err := h.cluster.ServiceAccountToken(ctx, installedNamespace, installedName)
	if err != nil {
		return err
	}
	return kube.WriteKubeconfig(h.kubeconfig, account)
}

func (h *hostCluster) stop(ctx context.Context) error {
	if h.admin != nil {
		h.admin.close()
	}
	return errors.Join(h.cluster.Stop(ctx), h.etcd.Stop(ctx))
}

func (h *hostCluster) apply(ctx context.Context, source string) error {
	command := exec.CommandContext(ctx, h.cluster.Kubectl(), "apply", "--server-side", source,
		"--kubeconfig="+h.cluster.Kubeconfig(), "--cache-dir="+filepath.Join(h.cluster.Dir, "cache"))
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("kubectl apply %s: %w: %s", source, err, output)
	}
	return nil
}

// route points Pinnace's APIServices at a local port. The change also makes kube-apiserver check them without its backoff.
func (h *hostCluster) route(ctx context.Context, port int) error {
	if err := h.cluster.Route(ctx, installedNamespace, installedName, port); err != nil {
		return err
	}
	body, err := h.admin.read(ctx, request{method: http.MethodGet, path: apiServicesPath + "?labelSelector=app.kubernetes.io/name=" + installedName})
	if err != nil {
		return err
	}
	var services metav1.PartialObjectMetadataList
	if err := json.Unmarshal(body, &services); err != nil {
		return err
	}
	var patches []request
	for _, service := range services.Items {
		patches = append(patches, request{method: http.MethodPatch, path: apiServicesPath + "/" + service.Name,
			contentType: "application/merge-patch+json", body: fmt.Appendf(nil, `{"spec": {"service": {"port": %d}}}`, port)})
	}
	return h.admin.closedLoop(ctx, 1, patches)
}
