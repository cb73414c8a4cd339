// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"

	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	aggregatorclient "k8s.io/kube-aggregator/pkg/client/clientset_generated/clientset"
	netutils "k8s.io/utils/net"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
	"github.com/pinnace-io/pinnace/internal/envtest/kubekinds/simulation"
)

// clusterServiceRange is kind's. Charts ask for fixed addresses in it.
const clusterServiceRange = "10.96.0.0/16"

// SetClusterNodes implements testkinds.Options.
func (o *Options) SetClusterNodes(count int) {
	o.clusterNodes = count
	o.strictReferences = count > 0
}

// ClusterControllers implements testkinds.Options.
func (o *Options) ClusterControllers() []string {
	if o.clusterNodes == 0 {
		return nil
	}
	return simulation.ClusterControllers()
}

// Assumptions implements testkinds.Options.
func (o *Options) Assumptions() *assumptions.Log { return &o.assumed }

func (o *Options) effectiveServiceRanges() ([]*net.IPNet, error) {
	if o.usesClusterServiceRange() {
		return netutils.ParseCIDRs([]string{clusterServiceRange})
	}
	return o.parseServiceRanges()
}

func (o *Options) usesClusterServiceRange() bool { return o.clusterNodes > 0 && o.serviceRanges == "" }

func (o *Options) validateCluster() error {
	switch {
	case o.clusterNodes < 0, o.clusterNodes > simulation.MaxClusterNodes:
		return fmt.Errorf("the number of nodes in a test cluster must be between 1 and %d", simulation.MaxClusterNodes)
	case o.clusterNodes > 0 && o.simulatedNodes > 0:
		return errors.New("a test cluster has its own nodes, so --simulated-nodes and SimulatedNodes must be 0")
	case o.clusterNodes == 0 && o.strictReferences:
		return errors.New("--strict-references needs a test cluster")
	case o.clusterNodes == 0 && o.assumeHelmTests:
		return errors.New("--assume-helm-tests needs a test cluster")
	}
	return nil
}

// cluster ties a simulation.Cluster to the startup of the server.
type cluster struct {
	simulation.Cluster
	// started is closed once the controllers run.
	started chan struct{}
}

func (k *kinds) newCluster() (*cluster, error) {
	metadataClient, err := metadata.NewForConfig(k.ClientConfig)
	var apiServices aggregatorclient.Interface
	if err == nil && k.aggregator == nil {
		apiServices, err = aggregatorclient.NewForConfig(rest.AddUserAgent(rest.CopyConfig(k.ClientConfig), "aggregator"))
	}
	config := rest.CopyConfig(k.ClientConfig)
	config.UserAgent = "kube-controller-manager/pinnace"
	release, _, _ := strings.Cut(k.Generic.EffectiveVersion.Info().GitVersion, "+")
	return &cluster{started: make(chan struct{}),
		Assumed: &k.options.assumed, Signers: k.options.aggregated.Signers, APIServices: apiServices,
		Client: k.controllerClient, Metadata: metadataClient, RootCA: k.clientCA.CurrentCABundleContent(),
		Config: config, Serves: k.serves, DataDir: k.DataDir, Version: release, SecretTokens: k.secretTokens,
		Nodes: k.options.clusterNodes, Enabled: k.RunsController,
		StrictReferences: k.options.strictReferences, AssumeHelmTests: k.options.assumeHelmTests}, err
}

func (c *cluster) run(ctx context.Context) {
	if err := c.Run(ctx, func() { close(c.started) }); err != nil && ctx.Err() == nil {
		klog.FromContext(ctx).Error(err, "Failed to start the controllers of the test cluster")
	}
}

func (c *cluster) awaitReady(ctx context.Context) {
	select {
	case <-c.started:
		retry(ctx, "default ServiceAccount", c.CheckReady)
	case <-ctx.Done():
	}
}
