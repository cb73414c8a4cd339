// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command envtestwaits is the test process of "bench waits". It prints the milliseconds of each wait as a JSON object.
// It is not part of envtestsuite, whose measured memory would grow with the manager's packages.
//
// Its arguments are "controller-runtime", "pinnace" or the kubeconfig of a running server, and the directory of the NodeAgent CRD.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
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
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt) //nolint:forbidigo // main creates the root context
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "envtestwaits:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) (err error) {
	if len(args) != 2 {
		return errors.New("usage: envtestwaits controller-runtime|pinnace|KUBECONFIG CRD-DIRECTORY")
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	var config *rest.Config
	switch args[0] {
	case "controller-runtime":
		external := &envtest.Environment{UseExistingCluster: new(false),
			ControlPlaneStartTimeout: pinnace.DefaultStartTimeout * 3, ControlPlaneStopTimeout: pinnace.DefaultStopTimeout}
		defer func() { err = errors.Join(err, external.Stop()) }()
		config, err = external.Start()
	case "pinnace":
		inProcess := &pinnace.Environment{Kinds: allkinds.Kinds{}}
		defer func() { err = errors.Join(err, inProcess.Stop(context.WithoutCancel(ctx))) }()
		config, err = inProcess.Start(ctx)
	default:
		config, err = clientcmd.BuildConfigFromFlags("", args[0])
	}
	if err != nil {
		return err
	}
	config = rest.CopyConfig(config)
	config.QPS = -1
	took, err := measure(ctx, config, args[1])
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(took)
}
