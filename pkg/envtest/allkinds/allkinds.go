// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package allkinds makes a test server of package envtest serve every kind that kube-apiserver serves by default, such
// as Pods, Deployments and Services. It is a package of its own because it compiles much of k8s.io/kubernetes.
//
//	env := &envtest.Environment{Kinds: allkinds.Kinds{}}
//
// This package is meant for import by other modules.
package allkinds

import (
	"github.com/pinnace-io/pinnace/internal/envtest/kubekinds"
	"github.com/pinnace-io/pinnace/internal/envtest/kubekinds/simulation"
	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
)

// Kinds is a value for the Kinds field of envtest.Environment.
type Kinds struct {
	// SimulatedNodes, if positive, creates the Nodes node-1, node-2 and so on, and runs the DaemonSet, Deployment,
	// ReplicaSet, StatefulSet and Job controllers. Pods are scheduled and become ready, and those of Jobs succeed, but
	// no container runs. Nodes that the test creates are simulated too.
	SimulatedNodes int
	// ClusterNodes, if positive, makes the server what "pinnace test-cluster" starts: Kubernetes' scheduler and controllers
	// run, so a pod that a cluster would not schedule stays pending. Use it instead of SimulatedNodes.
	ClusterNodes int
	// Aggregated adds what the Helm chart adds to a cluster: the renamed groups beside the native ones, the default signers
	// and the roles for users. Args can then have --api-group-suffix, and --daemonset-namespaces, which creates those
	// namespaces, and three simulated nodes if there are none. With "*", DaemonSets run in every namespace.
	// --signers-config applies to the renamed groups.
	Aggregated bool
}

// NewOptions implements options.TestKinds.
func (k Kinds) NewOptions() testkinds.Options {
	o := kubekinds.NewOptions(k.SimulatedNodes)
	o.SetClusterNodes(k.ClusterNodes)
	o.SetAggregated(k.Aggregated)
	return o
}

// PodStateAnnotation puts a pod on a simulated node into one of the following states. On a Node, it selects the state
// in which pods without the annotation start.
const PodStateAnnotation = simulation.StateAnnotation

// The values of PodStateAnnotation. PodSucceeded and PodFailed are final.
const (
	PodPending   = simulation.Pending
	PodReady     = simulation.Ready
	PodNotReady  = simulation.NotReady
	PodSucceeded = simulation.Succeeded
	PodFailed    = simulation.Failed
)
