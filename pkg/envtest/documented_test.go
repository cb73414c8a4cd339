// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest_test

import (
	"context"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// docs/tutorials/envtest.md quotes the code in this file.

// start starts a server for the duration of the test and returns an admin client config.
func start(t *testing.T, server *envtest.Environment) *rest.Config {
	t.Helper()
	config, err := server.Start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		// t.Context() is canceled before cleanup functions run.
		if err := server.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	return config
}

func TestDaemonSetDefaults(t *testing.T) {
	t.Parallel()
	client := kubernetes.NewForConfigOrDie(start(t, &envtest.Environment{}))
	labels := map[string]string{"app": "agent"}
	created, err := client.AppsV1().DaemonSets("default").Create(t.Context(), &appsv1.DaemonSet{
		Name: "agent",
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "agent", Image: "registry.example/agent:1.0"}}},
			},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if created.Spec.UpdateStrategy.Type != appsv1.RollingUpdateDaemonSetStrategyType {
		t.Errorf("got update strategy %q, want RollingUpdate", created.Spec.UpdateStrategy.Type)
	}
}

func TestUserWithoutRoles(t *testing.T) {
	t.Parallel()
	server := &envtest.Environment{}
	start(t, server)
	config, err := server.AddUser("ada", "developers")
	if err != nil {
		t.Fatal(err)
	}
	_, err = kubernetes.NewForConfigOrDie(config).AppsV1().DaemonSets("default").List(t.Context(), metav1.ListOptions{})
	if !apierrors.IsForbidden(err) {
		t.Errorf("got error %v, want Forbidden", err)
	}
}

func TestCustomResource(t *testing.T) {
	t.Parallel()
	config := start(t, &envtest.Environment{
		CRDDirectoryPaths:     []string{"../../examples/node-agent/config/crd/bases"},
		ErrorIfCRDPathMissing: true,
	})
	agents := dynamic.NewForConfigOrDie(config).Resource(schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "nodeagents"})
	_, err := agents.Create(t.Context(), &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "example.com/v1", "kind": "NodeAgent",
		"metadata": map[string]any{"name": "logs"},
		"spec":     map[string]any{"image": "registry.example/logs:1.0"},
	}}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
}
