// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command conformance runs the upstream CertificateSigningRequest end-to-end tests against Pinnace in takeover mode.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/kube"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const (
	startTimeout = 2 * time.Minute
	// suiteFile is what "make conformance" builds of hack/kube/conformance.
	suiteFile = "bin/conformance.test"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM) //nolint:forbidigo // the program begins here
	defer stop()
	if err := run(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "conformance:", err)
		os.Exit(1) //nolint:gocritic // there is nothing left to stop
	}
}

func run(ctx context.Context) (err error) {
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	fmt.Println("starting kube-apiserver without certificates.k8s.io/v1, and kube-controller-manager")
	cluster := &kube.Cluster{Assets: assets, Args: kube.TakeoverArgs()}
	if err := cluster.Start(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cluster.Stop(context.WithoutCancel(ctx))) }()
	if err := cluster.StartControllerManager(ctx, kube.TakeoverControllers); err != nil {
		return err
	}
	admin, err := cluster.User("admin", "system:masters")
	if err != nil {
		return err
	}
	client, err := kubernetes.NewForConfig(admin)
	if err != nil {
		return err
	}
	if err := addNode(ctx, client); err != nil {
		return err
	}
	fmt.Println("starting Pinnace in takeover mode")
	server := &envtest.Environment{Cluster: admin, Args: []string{"--api-group-suffix="}, StartTimeout: startTimeout}
	if _, err := server.Start(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Stop(context.WithoutCancel(ctx))) }()

	//nolint:gosec // our own programs
	suite := exec.CommandContext(ctx, suiteFile, "-kubeconfig="+cluster.Kubeconfig(), "-ginkgo.v", "-ginkgo.fail-on-empty",
		"-ginkgo.no-color", "-ginkgo.focus=Certificates API")
	suite.Stdout, suite.Stderr = os.Stdout, os.Stderr
	if err := suite.Run(); err != nil {
		return fmt.Errorf("the test failed: %w", err)
	}
	return nil
}

// addNode makes a node that is ready, which the suite waits for.
func addNode(ctx context.Context, client kubernetes.Interface) error {
	node, err := client.CoreV1().Nodes().Create(ctx, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node"}}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	_, err = client.CoreV1().Nodes().UpdateStatus(ctx, node, metav1.UpdateOptions{})
	return err
}
