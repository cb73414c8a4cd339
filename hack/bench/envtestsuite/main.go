// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command envtestsuite is the test process that "bench envtest" measures. It prints "ready", and then takes one step for each line on
// stdin and prints "done": first it starts an environment and creates a custom resource, then it stops the environment.
//
// Its arguments are "controller-runtime" or "pinnace", which selects the envtest package, and a directory of CRDs. With a third
// argument, "work", the first step runs a working suite instead of creating one resource.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/log"

	pinnace "github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/envtest/allkinds"
)

func main() {
	klog.LogToStderr(false)
	klog.SetOutput(io.Discard)
	log.SetLogger(logr.Discard())
	if err := run(context.Background(), os.Args[1:]); err != nil { //nolint:forbidigo // main creates the root context
		fmt.Fprintln(os.Stderr, "envtestsuite:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	working := len(args) == 3 && args[2] == "work"
	if len(args) != 2 && !working {
		return errors.New("usage: envtestsuite controller-runtime|pinnace CRD-DIRECTORY [work]")
	}
	args = args[:2]
	external := &envtest.Environment{CRDDirectoryPaths: args[1:], ErrorIfCRDPathMissing: true, UseExistingCluster: new(false),
		ControlPlaneStartTimeout: pinnace.DefaultStartTimeout * 3, ControlPlaneStopTimeout: pinnace.DefaultStopTimeout}
	start, stop := external.Start, external.Stop
	external.CRDInstallOptions.MaxTime = pinnace.DefaultStartTimeout
	installed := &external.CRDs
	if args[0] == "pinnace" {
		inProcess := &pinnace.Environment{Kinds: allkinds.Kinds{}, CRDDirectoryPaths: args[1:], ErrorIfCRDPathMissing: true}
		inProcess.CRDInstallOptions.MaxTime = pinnace.DefaultStartTimeout
		installed = &inProcess.CRDs
		start, stop = func() (*rest.Config, error) { return inProcess.Start(ctx) }, func() error { return inProcess.Stop(ctx) }
	}
	steps := bufio.NewScanner(os.Stdin)
	fmt.Println("ready")
	if !steps.Scan() {
		return steps.Err()
	}
	config, err := start()
	if err == nil && working {
		err = work(ctx, config, *installed)
	} else if err == nil {
		err = createCustomResource(ctx, config)
	}
	if err == nil {
		fmt.Println("done")
		steps.Scan() // also returns if the benchmark has exited
	}
	if err := errors.Join(err, stop()); err != nil {
		return err
	}
	fmt.Println("done")
	return nil
}

func createCustomResource(ctx context.Context, config *rest.Config) error {
	client, err := dynamic.NewForConfig(config)
	if err != nil {
		return err
	}
	agent := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "example.com/v1", "kind": "NodeAgent",
		"metadata": map[string]any{"name": "logs"}, "spec": map[string]any{"image": "registry.example/logs:1.0"},
	}}
	_, err = client.Resource(schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "nodeagents"}).Create(ctx, agent, metav1.CreateOptions{})
	return err
}
