// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package kubekinds adds the kinds that only kube-apiserver serves in production to a test server. It wires the
// registries, admission plugins and controllers of k8s.io/kubernetes, which keep their own scheme. See ADR 0027.
package kubekinds

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/admission"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	serverstorage "k8s.io/apiserver/pkg/server/storage"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controlplane/controller/clusterauthenticationtrust"
	"k8s.io/kubernetes/pkg/registry/core/service/ipallocator"
	"k8s.io/kubernetes/pkg/registry/core/service/portallocator"
	"k8s.io/kubernetes/pkg/serviceaccount"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/node"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac/bootstrappolicy"

	pinnacestorage "github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/envtest/kubekinds/simulation"
	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
	coreserver "github.com/pinnace-io/pinnace/internal/server"
)

// kinds holds the state of one server.
type kinds struct {
	testkinds.Server
	options *Options
	// The clients differ in their user agent, which names the manager of the fields that they write.
	client, controllerClient kubernetes.Interface

	enabled        *serverstorage.ResourceConfig
	served         sets.Set[schema.GroupVersionResource]
	converter      managedfields.TypeConverter
	tokens         serviceaccount.TokenGenerator
	serviceRanges  []*net.IPNet
	addresses      []*ipallocator.MetaAllocator
	nodePorts      *portallocator.PortAllocator
	createService  func(context.Context) error
	services       webhook.ServiceResolver
	clientCA       dynamiccertificates.CAContentProvider
	trustPublisher *clusterauthenticationtrust.Controller
	secretTokens   serviceaccount.TokenGenerator
	publicKeys     serviceaccount.PublicKeysGetter
	// nodeGraph is nil without the Node authorizer.
	nodeGraph *node.Graph
	// aggregator is nil without --proxy-client-cert-file.
	aggregator *aggregator
	// cluster is nil except in a test cluster.
	cluster *cluster
	// bootstrapped is closed once the initial objects exist.
	bootstrapped chan struct{}
}

// New implements testkinds.Options.
func (o *Options) New(server testkinds.Server) (testkinds.Parts, error) {
	if len(o.aggregated.DaemonSetNamespaces) > 0 && o.clusterNodes == 0 {
		o.simulatedNodes = cmp.Or(o.simulatedNodes, projectionNodes)
	}
	k := &kinds{Server: server, options: o, converter: newTypeConverter(), bootstrapped: make(chan struct{})}
	k.clientCA = dynamiccertificates.NewUnionCAContentProvider(server.ClientCAs...)
	if len(k.Audiences) == 0 {
		k.Audiences = slices.Clone(o.issuers)
	}
	var errs [6]error
	k.client, errs[0] = newClient(server.ClientConfig, "kube-apiserver")
	k.controllerClient, errs[1] = newClient(server.ClientConfig, "kube-controller-manager")
	k.enabled, errs[2] = o.enabledResources()
	k.serviceRanges, errs[3] = o.effectiveServiceRanges()
	k.nodePorts, errs[4] = portallocator.NewInMemory(o.nodePorts)
	k.services, errs[5] = k.newServiceResolver()
	err := errors.Join(errs[:]...)
	if err != nil {
		return testkinds.Parts{}, err
	}
	parts := testkinds.Parts{
		ForeignKinds: coreserver.ForeignKinds{
			Groups: groupNames(), OpenAPI: newOpenAPI(), Audiences: k.Audiences, NewNodeAuthorizer: k.newNodeAuthorizer,
			AdmissionServices: withAdvice(k.services, admissionAdvice), ConversionServices: withAdvice(k.services, conversionAdvice),
			NamespaceDelay: time.Second, // many suites finalize a namespace themselves, and fail on a conflict
		},
		Roles: bootstrappolicy.ClusterRoles(), Bindings: bootstrappolicy.ClusterRoleBindings(),
		ReplacePlugins: admission.DecoratorFunc(k.replaceNodeRestriction),
		Open:           k.open, Serves: k.serves, Bootstrap: k.bootstrap, Run: k.run,
	}
	if o.clusterNodes > 0 {
		parts.WrapWebhooks = k.assumeWebhooks
		parts.AdmissionServices = lenientServices{k.services}
	}
	if o.skipServiceWebhooks || o.clusterNodes > 0 {
		parts.TransformWebhooks = k.transformWebhooks
	}
	if o.proxyClient.CertFile != "" {
		k.aggregator = &aggregator{own: k.OwnResources}
		parts.HasAggregator = true
		parts.Filters = append(parts.Filters, func(next http.Handler, _ *genericapiserver.Config) http.Handler { return k.aggregator.filter(next) })
	}
	if parts.Tokens, err = k.setUpTokens(); err != nil {
		return parts, err
	}
	if parts.Initializers, err = k.admissionInitializers(); err != nil {
		return parts, err
	}
	k.createService, err = k.newServiceStep()
	return parts, err
}

// completeComponents creates the components that need the server's complete configuration.
func (k *kinds) completeComponents(server *genericapiserver.GenericAPIServer, storage pinnacestorage.Foreign) error {
	var errs [2]error
	if k.aggregator != nil {
		errs[0] = k.openAggregator(server, storage)
	}
	if k.options.clusterNodes > 0 {
		k.cluster, errs[1] = k.newCluster()
	}
	if k.nodeGraph != nil {
		k.fillNodeGraph()
	}
	k.publishKeys(server)
	k.trustPublisher = k.newTrustPublisher()
	return errors.Join(errs[:]...)
}

func newClient(base *rest.Config, manager string) (kubernetes.Interface, error) {
	config := rest.CopyConfig(base)
	config.UserAgent, config.ContentType = manager+"/pinnace", runtime.ContentTypeProtobuf
	config.WarningHandlerWithContext = rest.NoWarnings{}
	return kubernetes.NewForConfig(config)
}

func (k *kinds) run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { k.trustPublisher.Run(ctx, 1) })
	select {
	case <-k.bootstrapped:
	case <-ctx.Done():
		return
	}
	running.Go(func() { k.recreateService(ctx) })
	switch {
	case k.cluster != nil:
		k.cluster.run(ctx)
	case k.options.simulatedNodes > 0:
		if err := simulation.Run(ctx, k.controllerClient); err != nil {
			klog.FromContext(ctx).Error(err, "Failed to start the workload controllers")
		}
	case k.DeletesNamespaces:
		simulation.ReleaseNamespaces(ctx, k.controllerClient, k.Informers.Core().V1().Namespaces().Lister())
	}
}
