// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// All subtests share one kube-apiserver. It uses the certificates from FrontProxy instead of those from package kube.
func TestCluster(t *testing.T) {
	require.Long(t)
	if _, err := kube.Assets(); err != nil {
		t.Skip(err)
	}
	flags, err := FrontProxy(t.TempDir())
	require.NoError(t, err)
	// Disable kube-apiserver's own certificates.k8s.io group, so that Pinnace can serve it.
	cluster := &kube.Cluster{Dir: t.TempDir(), Args: kube.TakeoverArgs()}
	for name, value := range flags {
		cluster.Args = append(cluster.Args, "--"+name+"="+value)
	}
	require.NoError(t, cluster.Start(t.Context()))
	t.Cleanup(func() {
		if err := cluster.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	admin, err := cluster.User("admin", "system:masters")
	require.NoError(t, err)
	for name, test := range map[string]struct {
		environment Environment
		group       string
	}{
		"in process": {Environment{}, "certificates.pinnace.dev"},
		"subprocess": {Environment{Program: self(t)}, "certificates.pinnace.dev"},
		"takeover":   {Environment{Args: []string{"--api-group-suffix="}}, "certificates.k8s.io"},
	} {
		t.Run(name, func(t *testing.T) {
			checkLeaks(t)
			dir := isolateTempDir(t)
			e := test.environment
			startAggregated(t, admin, &e)
			requestCertificate(t, e.Config, test.group)
			if _, err := e.AddUser("robot-17"); err == nil {
				t.Error("AddUser succeeded in aggregated mode, want an error")
			}
			servers := registered(t, admin)
			if len(servers) == 0 {
				t.Error("no APIService is registered")
			}
			// The install guides wait for the APIServices with this label.
			labeled, err := dynamic.NewForConfigOrDie(admin).Resource(apiServices).List(t.Context(), metav1.ListOptions{LabelSelector: "app.kubernetes.io/name=pinnace"})
			require.NoError(t, err)
			if len(labeled.Items) != len(servers) {
				t.Errorf("%d APIServices have the label, want %d", len(labeled.Items), len(servers))
			}
			for n := range 2 {
				if err := e.Stop(t.Context()); err != nil {
					t.Errorf("Stop %d: %v", n+1, err)
				}
			}
			for _, address := range servers {
				checkGone(t, &rest.Config{Host: address})
			}
			checkEmpty(t, dir)
			if left := registered(t, admin); len(left) > 0 {
				t.Errorf("APIServices were not deleted: %v", left)
			}
			closeIdleConnections(admin)
		})
	}
	t.Run("two servers share one cluster", func(t *testing.T) {
		first, second := &Environment{Args: []string{"--api-group-suffix=first.example"}}, &Environment{Args: []string{"--api-group-suffix=second.example"}}
		startAggregated(t, admin, first)
		startAggregated(t, admin, second)
		requestCertificate(t, admin, "certificates.first.example")
		if err := first.Stop(t.Context()); err != nil {
			t.Error(err)
		}
		requestCertificate(t, admin, "certificates.second.example")
	})
	t.Run("another server's APIService is unavailable", func(t *testing.T) {
		services := dynamic.NewForConfigOrDie(admin).Resource(apiServices)
		down, err := services.Create(t.Context(), &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": map[string]any{"name": "v1.down.example"},
			"spec": map[string]any{
				"group": "down.example", "version": "v1", "groupPriorityMinimum": int64(1), "versionPriority": int64(1),
				"service": map[string]any{"namespace": "default", "name": "missing"},
			},
		}}, metav1.CreateOptions{})
		require.NoError(t, err)
		defer func() { require.NoError(t, services.Delete(t.Context(), down.GetName(), metav1.DeleteOptions{})) }()
		startAggregated(t, admin, &Environment{})
		requestCertificate(t, admin, "certificates.pinnace.dev")
	})
	t.Run("a server that stores nothing has no etcd", func(t *testing.T) { testWithoutEtcd(t, admin) })
	t.Run("failed startup cleans up", func(t *testing.T) {
		dir := isolateTempDir(t)
		taken, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
		require.NoError(t, err)
		defer func() { _ = taken.Close() }()
		e := &Environment{Cluster: admin, Args: []string{"--bind-address=127.0.0.1", fmt.Sprint("--secure-port=", taken.Addr().(*net.TCPAddr).Port)}}
		if _, err := e.Start(t.Context()); err == nil || !strings.Contains(err.Error(), "in use by another process") {
			t.Errorf("got error %v, want a port conflict", err)
		}
		checkEmpty(t, dir)
		if left := registered(t, admin); len(left) > 0 {
			t.Errorf("APIServices were not deleted: %v", left)
		}
	})
}

func startAggregated(t *testing.T, cluster *rest.Config, e *Environment) {
	t.Helper()
	e.Cluster, e.StartTimeout, e.StopTimeout = cluster, testTimeout, testTimeout
	if _, err := e.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := e.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
}

// requestCertificate creates a CSR in group. It does not retry, because Start must wait until the group is served.
func requestCertificate(t *testing.T, config *rest.Config, group string) {
	t.Helper()
	client, err := dynamic.NewForConfig(config)
	require.NoError(t, err)
	csr := gen.CSR("robot")
	csr.TypeMeta = metav1.TypeMeta{APIVersion: group + "/v1", Kind: "CertificateSigningRequest"}
	object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(csr)
	require.NoError(t, err)
	requests := client.Resource(schema.GroupVersionResource{Group: group, Version: "v1", Resource: "certificatesigningrequests"})
	made, err := requests.Create(t.Context(), &unstructured.Unstructured{Object: object}, metav1.CreateOptions{})
	require.NoError(t, err)
	if user, _, _ := unstructured.NestedString(made.Object, "spec", "username"); user != "admin" {
		t.Errorf("got spec.username %q, want admin", user)
	}
}

// registered maps APIService names to their backend addresses. It skips APIServices that have no Service.
func registered(t *testing.T, cluster *rest.Config) map[string]string {
	t.Helper()
	client, err := dynamic.NewForConfig(cluster)
	require.NoError(t, err)
	list, err := client.Resource(apiServices).List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	addresses := map[string]string{}
	for _, item := range list.Items {
		if port, found, _ := unstructured.NestedInt64(item.Object, "spec", "service", "port"); found {
			addresses[item.GetName()] = fmt.Sprint("127.0.0.1:", port)
		}
	}
	return addresses
}

var apiServices = schema.GroupVersionResource{Group: "apiregistration.k8s.io", Version: "v1", Resource: "apiservices"}
