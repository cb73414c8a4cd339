// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

const (
	lists    = 11
	managers = 3
)

// waits holds the milliseconds of each repetition, by the name of the wait.
type waits map[string][]float64

func (w waits) add(name string, began time.Time) {
	w[name] = append(w[name], time.Since(began).Seconds()*1e3)
}

func measure(ctx context.Context, config *rest.Config, crdDir string) (waits, error) {
	w := waits{}
	if err := w.installCRD(ctx, config, crdDir); err != nil {
		return nil, fmt.Errorf("installing the CRD: %w", err)
	}
	api, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	for range managers {
		// A test writes its fixtures first.
		if err := writeSecret(ctx, api); err != nil {
			return nil, err
		}
		if err := w.startManager(ctx, config); err != nil {
			return nil, fmt.Errorf("starting a manager: %w", err)
		}
	}
	for i := range lists {
		if err := w.writeThenList(ctx, api, i+1); err != nil {
			return nil, err
		}
	}
	return w, nil
}

func nodeAgent() *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "example.com/v1", "kind": "NodeAgent",
		"metadata": map[string]any{"name": "logs"}, "spec": map[string]any{"image": "registry.example/logs:1.0"},
	}}
}

func (w waits) installCRD(ctx context.Context, config *rest.Config, dir string) error {
	began := time.Now()
	if _, err := envtest.InstallCRDs(config, envtest.CRDInstallOptions{Paths: []string{dir}, ErrorIfPathMissing: true}); err != nil {
		return err
	}
	w.add("crd", began)
	api, err := client.New(config, client.Options{})
	if err != nil {
		return err
	}
	err = api.Create(ctx, nodeAgent())
	w.add("crdAndObject", began)
	return err
}

// startManager measures the time until a new manager would start its controllers, which is after its caches have synced.
func (w waits) startManager(ctx context.Context, config *rest.Config) error {
	began := time.Now()
	m, err := manager.New(config, manager.Options{Metrics: metricsserver.Options{BindAddress: "0"}})
	if err != nil {
		return err
	}
	for _, kind := range []client.Object{nodeAgent(), &appsv1.DaemonSet{}, &corev1.ConfigMap{}} {
		if _, err := m.GetCache().GetInformer(ctx, kind); err != nil {
			return err
		}
	}
	running, stop := context.WithCancel(ctx)
	defer stop()
	stopped := make(chan error, 1)
	go func() { stopped <- m.Start(running) }()
	select {
	case <-m.Elected():
		w.add("manager", began)
		stop()
		return <-stopped
	case err := <-stopped:
		return errors.Join(errors.New("it stopped before its caches synced"), err)
	}
}

// writeThenList writes another resource last, because that leaves the listed resource's watch cache behind etcd.
func (w waits) writeThenList(ctx context.Context, api kubernetes.Interface, want int) error {
	configMaps := api.CoreV1().ConfigMaps(metav1.NamespaceDefault)
	written := &corev1.ConfigMap{GenerateName: "a", Labels: map[string]string{"bench": ""}}
	began := time.Now()
	if _, err := configMaps.Create(ctx, written, metav1.CreateOptions{}); err != nil {
		return err
	}
	if err := writeSecret(ctx, api); err != nil {
		return err
	}
	listBegan := time.Now()
	list, err := configMaps.List(ctx, metav1.ListOptions{LabelSelector: "bench"})
	w.add("list", listBegan)
	w.add("writeThenList", began)
	if err == nil && len(list.Items) != want {
		return fmt.Errorf("a list has %d ConfigMaps, want %d", len(list.Items), want)
	}
	return err
}

func writeSecret(ctx context.Context, api kubernetes.Interface) error {
	secret := &corev1.Secret{GenerateName: "a"}
	_, err := api.CoreV1().Secrets(metav1.NamespaceDefault).Create(ctx, secret, metav1.CreateOptions{})
	return err
}
