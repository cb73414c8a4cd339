// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command conformance runs upstream end-to-end tests, unchanged, against a standalone server and against API groups that
// Pinnace has taken over.
// The arguments select suites by name; the default is all of them.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const (
	startTimeout = 2 * time.Minute
	// suiteFile is built from hack/kube/conformance by "make conformance".
	suiteFile = "bin/conformance.test"
	// nodes is the number of nodes in the cluster. The DaemonSet rollback test needs at least two.
	nodes = 2
)

type suite struct {
	name string
	// standalone runs the tests against a standalone server that serves custom resources, instead of a cluster.
	standalone bool
	// apiServerArgs disables the tested API group in kube-apiserver, so that only Pinnace can serve it.
	apiServerArgs []string
	controllers   string
	ginkgoArgs    []string
}

func suites() []suite {
	return []suite{{
		name:          "certificates",
		apiServerArgs: kube.TakeoverArgs(),
		controllers:   kube.TakeoverControllers + ",-node-lifecycle-controller",
		ginkgoArgs:    []string{"-ginkgo.focus=Certificates API"},
	}, {
		// Serve apps/v1 from Pinnace only in tests. Disabling that group in kube-apiserver also removes kinds that Pinnace does not
		// serve, such as Deployments, which other controllers and the scheduler need.
		name:          "apps",
		apiServerArgs: kube.HostArgs("--runtime-config=apps/v1=false"),
		controllers: "--controllers=daemonset-controller,garbage-collector-controller,namespace-controller," +
			"serviceaccount-controller,root-ca-certificate-publisher-controller",
		// Skip the surge test, because it needs running containers and the nodes are simulated.
		ginkgoArgs: []string{`-ginkgo.focus=\[sig-apps\] (Daemon set|ControllerRevision) `, "-ginkgo.skip=should surge pods"},
	}, {
		name:       "custom-resources",
		standalone: true,
		ginkgoArgs: []string{
			`-ginkgo.focus=\[sig-api-machinery\] (CustomResourceDefinition |CustomResourcePublishOpenAPI |CustomResourceValidationRules |` +
				`CRDValidationRatcheting |FieldValidation |AggregatedDiscovery .* CRDs|OpenAPIV3 .* CustomResourceDefinition|` +
				`Discovery Custom resource |ServerSideApply .* CRDs|Garbage collector .* cascading deletion of custom resources)`,
			// Skip the tests that need Deployments or Services. The suites for conversion and field selectors run webhooks in pods.
			"-ginkgo.skip=of a typed object|same resource name as built-in object",
			// A standalone server has no nodes, and creates no default ServiceAccount.
			"-allowed-not-ready-nodes=-1", "-e2e-verify-service-account=false",
		},
	}}
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM) //nolint:forbidigo // main has no parent context
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "conformance:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, selected []string) error {
	var names []string
	for _, s := range suites() {
		names = append(names, s.name)
	}
	for _, name := range selected {
		if !slices.Contains(names, name) {
			return fmt.Errorf("unknown suite %q; choose from %q", name, names)
		}
	}
	for _, s := range suites() {
		if len(selected) > 0 && !slices.Contains(selected, s.name) {
			continue
		}
		started := time.Now()
		if err := s.run(ctx); err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		fmt.Printf("%s: passed in %s\n", s.name, time.Since(started).Round(time.Second))
	}
	return nil
}

func (s suite) run(ctx context.Context) (err error) {
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	if s.standalone {
		return s.runStandalone(ctx, assets)
	}
	fmt.Printf("%s: starting kube-apiserver without the group\n", s.name)
	cluster := &kube.Cluster{Assets: assets, Args: s.apiServerArgs}
	if err := cluster.Start(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cluster.Stop(context.WithoutCancel(ctx))) }()
	stopNodes, err := cluster.SimulateNodes(ctx, nodes)
	if err != nil {
		return err
	}
	defer stopNodes()
	admin, err := cluster.User("admin", "system:masters")
	if err != nil {
		return err
	}

	fmt.Printf("%s: starting Pinnace in takeover mode, and kube-controller-manager\n", s.name)
	server := &envtest.Environment{Cluster: admin, Args: []string{"--api-group-suffix="}, StartTimeout: startTimeout}
	if _, err := server.Start(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Stop(context.WithoutCancel(ctx))) }()
	// Start kube-controller-manager last. Its garbage collector would take 30 s to discover an API group that appears later.
	if err := cluster.StartControllerManager(ctx, s.controllers); err != nil {
		return err
	}
	return s.test(ctx, "-kubeconfig="+cluster.Kubeconfig())
}

func (s suite) runStandalone(ctx context.Context, assets string) (err error) {
	fmt.Printf("%s: starting Pinnace in standalone mode\n", s.name)
	server := &envtest.Environment{Args: []string{"--enable-custom-resources"}, StartTimeout: startTimeout}
	if _, err := server.Start(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Stop(context.WithoutCancel(ctx))) }()
	return s.test(ctx, "-kubeconfig="+server.KubeconfigPath, "-kubectl-path="+filepath.Join(assets, "kubectl"))
}

func (s suite) test(ctx context.Context, args ...string) error {
	args = append(args, "-ginkgo.v", "-ginkgo.fail-on-empty", "-ginkgo.no-color", "-ginkgo.silence-skips")
	tests := exec.CommandContext(ctx, suiteFile, append(args, s.ginkgoArgs...)...)
	tests.Stdout, tests.Stderr = os.Stdout, os.Stderr
	if err := tests.Run(); err != nil {
		return fmt.Errorf("the tests failed: %w", err)
	}
	return nil
}
