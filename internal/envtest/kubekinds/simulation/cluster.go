// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"maps"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	aggregatorclient "k8s.io/kube-aggregator/pkg/client/clientset_generated/clientset"
	"k8s.io/kubernetes/pkg/serviceaccount"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// MaxClusterNodes is the size that Kubernetes supports.
const MaxClusterNodes = 5000

// Cluster simulates everything in a cluster but the API server and the containers.
type Cluster struct {
	Client   kubernetes.Interface
	Metadata metadata.Interface
	// Config is for the clients that single controllers need.
	Config *rest.Config
	// Serves reports whether the server has a resource. An informer for another resource would never sync.
	Serves func(schema.GroupVersionResource) bool
	// DataDir keeps the record of what Bootstrap has created.
	DataDir string
	// Version is the Kubernetes version of new nodes.
	Version string
	// SecretTokens signs the tokens in ServiceAccount token Secrets.
	SecretTokens serviceaccount.TokenGenerator
	// Nodes is the number of nodes that Bootstrap provides.
	Nodes int
	// RootCA is published in each namespace.
	RootCA []byte
	// Enabled selects among ClusterControllers.
	Enabled func(name string) bool
	// StrictReferences keeps a pod pending while one of its Secrets or ConfigMaps is missing.
	StrictReferences bool
	// AssumeHelmTests lets Helm tests succeed without running.
	AssumeHelmTests bool
	// Assumed receives what the cluster takes for granted.
	Assumed *assumptions.Log
	// Signers returns those of the aggregated server. It is nil if there is none.
	Signers func() (*signers.Configuration, error)
	// APIServices is nil if kube-aggregator decides on their availability.
	APIServices aggregatorclient.Interface
}

// Run runs the controllers until ctx is done. It calls started once their caches are filled.
func (c Cluster) Run(ctx context.Context, started func()) error {
	ctx = withQuietLogger(ctx)
	enabled := clusterControllers()
	maps.DeleteFunc(enabled, func(name string, _ constructor) bool { return !c.Enabled(name) })
	factory := informers.NewSharedInformerFactoryWithOptions(c.Client, 0, informers.WithTransform(withoutManagedFields))
	controllers, err := build(ctx, parts{c, factory}, enabled)
	if err != nil {
		return err
	}
	factory.StartWithContext(ctx)
	defer factory.Shutdown()
	factory.WaitForCacheSyncWithContext(ctx)
	var running sync.WaitGroup
	for _, each := range controllers {
		running.Go(func() { each.Run(ctx, workers) })
	}
	started()
	running.Wait()
	return nil
}

// CheckReady returns an error while admission would refuse a pod in the default namespace.
func (c Cluster) CheckReady(ctx context.Context) error {
	if !c.Enabled(serviceAccountController) {
		return nil
	}
	_, err := c.Client.CoreV1().ServiceAccounts(metav1.NamespaceDefault).Get(ctx, "default", metav1.GetOptions{})
	return err
}

// withoutManagedFields saves memory. The server keeps the fields of an object that is updated without them.
func withoutManagedFields(object any) (any, error) {
	if accessor, ok := object.(metav1.Object); ok && accessor.GetManagedFields() != nil {
		accessor.SetManagedFields(nil)
	}
	return object, nil
}
