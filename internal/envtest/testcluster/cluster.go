// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package testcluster runs the server of "pinnace test-cluster", and explains what it assumed and what is not ready.
package testcluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
	"github.com/pinnace-io/pinnace/internal/envtest/launcher"
	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
	"github.com/pinnace-io/pinnace/pkg/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

const (
	progressPeriod = 30 * time.Second
	startTimeout   = 5 * time.Minute
)

// Cluster is a running test cluster.
type Cluster struct {
	// Kubeconfig is the path of the admin kubeconfig.
	Kubeconfig string

	loopback *rest.Config
	assumed  *assumptions.Log
	history  history
	// aggregated is nil without --aggregated.
	aggregated *testkinds.Aggregated
	server     *launcher.Server
}

// Start returns once the cluster is ready. The cluster then runs until Stop, even if ctx is done.
func Start(ctx context.Context, o options.CompletedOptions, progress io.Writer) (*Cluster, error) {
	started, err := launcher.InProcess{Options: o, OwnsProcess: true}.Start(ctx)
	if err != nil {
		return nil, err
	}
	c := &Cluster{assumed: o.TestKinds().Assumptions(), aggregated: o.TestKinds().Aggregated(), server: started}
	endpoint, err := c.awaitReady(ctx, progress)
	if err != nil {
		return nil, errors.Join(err, c.Stop(ctx))
	}
	c.Kubeconfig = endpoint.Kubeconfig
	c.loopback = endpoint.Loopback
	return c, nil
}

// awaitReady periodically says what it waits for.
func (c *Cluster) awaitReady(ctx context.Context, progress io.Writer) (launcher.Endpoint, error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for {
		period, cancel := context.WithTimeout(ctx, progressPeriod)
		endpoint, err := c.server.AwaitReady(period)
		cancel()
		if !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, context.Canceled) {
			return endpoint, err
		}
		pending := "the server's first response"
		if unready, ok := errors.AsType[*server.UnreadyError](err); ok {
			pending = strings.Join(unready.Failing(), ", ")
		}
		if ctx.Err() != nil {
			return endpoint, fmt.Errorf("stopped waiting for %s: %w", pending, ctx.Err())
		}
		_, _ = fmt.Fprintf(progress, "Still waiting for %s; --verbose shows the logs\n", pending)
	}
}

// Assumptions returns lines that say what the cluster has taken for granted. It returns none if there is nothing.
func (c *Cluster) Assumptions(ctx context.Context) ([]string, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), summaryTimeout)
	defer cancel()
	all, err := c.assumed.List(ctx)
	return assumptions.Report(all), err
}

// Exited is closed once the server has stopped or failed.
func (c *Cluster) Exited() <-chan struct{} { return c.server.Exited() }

// Stop shuts the server down, and returns its error. It waits for that even if ctx is done.
func (c *Cluster) Stop(ctx context.Context) error {
	return c.server.Stop(context.WithoutCancel(ctx), launcher.NoTimeout)
}

// Environment returns the variables of a client. It omits those with which Helm, Ansible, client libraries or Terraform would reach
// another cluster in spite of the kubeconfig.
func (c *Cluster) Environment(inherited []string) []string {
	prefixes := []string{"HELM_KUBE", "K8S_AUTH_", "KUBERNETES_SERVICE_", "KUBERNETES_MASTER=", "KUBE_CONFIG_PATH", "KUBE_CTX", "KUBE_HOST=", "KUBE_TOKEN="}
	kept := slices.DeleteFunc(slices.Clone(inherited), func(variable string) bool {
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(variable, prefix) })
	})
	// kubectl and Helm would leave a cache for each port in the home directory.
	cache := filepath.Join(filepath.Dir(c.Kubeconfig), "client-cache")
	return append(kept, "KUBECONFIG="+c.Kubeconfig, "KUBE_CONFIG_PATH="+c.Kubeconfig, "KUBECACHEDIR="+cache)
}
