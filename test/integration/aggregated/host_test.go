// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const (
	hostNamespace = "neighbours"
	hostService   = "pinnace"
)

// host is a cluster in which tests may stop components. Its kube-controller-manager has the default permissions. One Pinnace
// server has taken over certificates.k8s.io/v1, if kube-apiserver allows that. Two more replicas share an etcd and serve the
// renamed groups.
type host struct {
	cluster  *kube.Cluster
	takeover *envtest.Environment
	etcd     *kube.Cluster
	service  *endpoints
	replicas []*replica
	// config authenticates as an administrator.
	config *rest.Config
}

// disruptibleHost is the host that tests share. The first test that needs it starts it, and TestMain stops it.
var disruptibleHost struct {
	host
	once sync.Once
	err  error
}

func needHost(t *testing.T) *host {
	t.Helper()
	needCluster(t)
	disruptibleHost.once.Do(func() { disruptibleHost.err = disruptibleHost.start(t.Context()) })
	if disruptibleHost.err != nil {
		t.Fatal(disruptibleHost.err)
	}
	return &disruptibleHost.host
}

func (h *host) startCluster(ctx context.Context) (err error) {
	// Without this flag, kube-apiserver would wait a minute for proxied watches at shutdown.
	const retryAfter = "--shutdown-send-retry-after=true"
	if shared.allowsTakeover {
		if h.cluster, h.takeover, err = start(ctx, kube.TakeoverArgs(retryAfter), "--api-group-suffix="); err == nil {
			h.config = h.takeover.Config
		}
		return err
	}
	h.cluster = &kube.Cluster{Args: kube.KubeadmArgs(retryAfter)}
	if err := h.cluster.Start(ctx); err != nil {
		return err
	}
	h.config, err = h.cluster.User("admin", "system:masters")
	return err
}

func (h *host) start(ctx context.Context) (err error) {
	if err := h.startCluster(ctx); err != nil {
		return err
	}
	h.etcd = &kube.Cluster{EtcdOnly: true}
	if err := h.etcd.Start(ctx); err != nil {
		return err
	}
	if h.service, err = newEndpoints(ctx); err != nil {
		return err
	}
	if err := h.register(ctx); err != nil {
		return err
	}
	for range 2 {
		if err := h.addReplica(ctx); err != nil {
			return err
		}
	}
	if err := h.awaitDiscovery(ctx); err != nil {
		return err
	}
	return h.cluster.StartControllerManager(ctx, "--use-service-account-credentials=true", kube.TakeoverControllers)
}

// awaitDiscovery waits until the replicas receive traffic and their groups are discoverable. A controller that starts earlier
// would miss the groups until it repeats discovery 30 seconds later.
func (h *host) awaitDiscovery(ctx context.Context) error {
	if err := h.recheckAvailability(ctx); err != nil {
		return err
	}
	var last error
	err := wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, require.Timeout, true, func(context.Context) (bool, error) {
		last = h.discover()
		return last == nil, nil
	})
	if err != nil {
		return fmt.Errorf("discovering the groups of the replicas: %w: %w", err, last)
	}
	return nil
}

// recheckAvailability modifies the APIServices so that kube-apiserver checks their availability immediately instead of backing off.
func (h *host) recheckAvailability(ctx context.Context) error {
	client, err := dynamic.NewForConfig(h.config)
	if err != nil {
		return err
	}
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"example.com/looked":%q}}}`, time.Now())
	for _, group := range renamedGroups() {
		if _, err := client.Resource(apiServices()).Patch(ctx, "v1."+group, types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
			return err
		}
	}
	return nil
}

func (h *host) discover() error {
	client, err := discovery.NewDiscoveryClientForConfig(h.config)
	if err != nil {
		return err
	}
	for _, group := range renamedGroups() {
		if _, err := client.ServerResourcesForGroupVersion(group + "/v1"); err != nil {
			return err
		}
	}
	_, _, err = client.ServerGroupsAndResources()
	return err
}

// register creates the objects that route requests to the replicas. The replicas set the APIServices' caBundle.
func (h *host) register(ctx context.Context) error {
	if err := h.cluster.Route(ctx, hostNamespace, hostService, h.service.port()); err != nil {
		return err
	}
	client, err := dynamic.NewForConfig(h.config)
	if err != nil {
		return err
	}
	for _, group := range renamedGroups() {
		_, err := client.Resource(apiServices()).Create(ctx, &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService",
			"metadata": map[string]any{"name": "v1." + group},
			"spec": map[string]any{
				"group": group, "version": "v1", "groupPriorityMinimum": int64(1000), "versionPriority": int64(15),
				"service": map[string]any{"namespace": hostNamespace, "name": hostService, "port": int64(h.service.port())},
			},
		}}, metav1.CreateOptions{})
		if err != nil {
			return err
		}
	}
	return nil
}

func renamedGroups() []string { return []string{renamedApps, renamedCertificates} }

func apiServices() schema.GroupVersionResource {
	return schema.GroupVersionResource{Group: "apiregistration.k8s.io", Version: "v1", Resource: "apiservices"}
}

func (h *host) addReplica(ctx context.Context) error {
	const service = "--service=" + hostNamespace + "/" + hostService
	kubeconfig, err := shippedKubeconfig(ctx, h.cluster, service)
	if err != nil {
		return err
	}
	r, err := startReplica(ctx, h.service, kubeconfig, service,
		"--api-group-suffix=pinnace.dev", "--etcd-servers="+h.etcd.EtcdEndpoint(), "--shutdown-delay-duration=5s")
	if r != nil {
		h.replicas = append(h.replicas, r)
	}
	return err
}

func (h *host) stop(ctx context.Context) error {
	var errs []error
	for _, r := range h.replicas {
		r.signal()
	}
	for _, r := range h.replicas {
		errs = append(errs, r.stop())
	}
	if h.service != nil {
		errs = append(errs, h.service.listener.Close())
	}
	if h.etcd != nil {
		errs = append(errs, h.etcd.Stop(ctx))
	}
	if h.takeover != nil {
		errs = append(errs, h.takeover.Stop(ctx))
	}
	if h.cluster != nil {
		errs = append(errs, h.cluster.Stop(ctx))
	}
	return errors.Join(errs...)
}

func (h *host) awaitCode(t *testing.T, code int, c call) (last reply) {
	t.Helper()
	require.Eventually(t, func() error {
		if last = send(t, h.config, c); last.code != code {
			return fmt.Errorf("%s %s: %d, want %d: %s", orDefault(c.method, http.MethodGet), c.path, last.code, code, last.raw)
		}
		return nil
	})
	return last
}
