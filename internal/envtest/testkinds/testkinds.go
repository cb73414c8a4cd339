// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package testkinds is the interface between a test server and the kinds that only kube-apiserver serves in production.
// Package kubekinds implements it. The server imports only this package, so a program links those kinds only if it
// asks for them. See ADR 0027.
package testkinds

import (
	"context"
	"net/url"

	"github.com/spf13/pflag"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/discovery/aggregated"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/rest"

	pinnacestorage "github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/server"
)

// FlagSection names the flag set to which Options adds its flags.
const FlagSection = "kube-apiserver"

// NodeCountFile is in the data directory of a test cluster, and holds the number of nodes that its last run asked for.
const NodeCountFile = "node-count"

// StateAnnotation selects the state of a simulated pod.
const StateAnnotation = "simulation.pinnace.dev/pod-state"

// Options holds the settings of the kinds for one server.
type Options interface {
	AddFlags(*pflag.FlagSet)
	// AddAdmissionPlugins registers the plugins that act on the kinds, and orders all plugins.
	AddAdmissionPlugins(*genericoptions.AdmissionOptions)
	// SetClusterNodes makes the server a test cluster, unless count is 0. Call it before AddFlags.
	SetClusterNodes(count int)
	// ClusterControllers returns the names that a test cluster adds to --controllers, or nil for another server.
	ClusterControllers() []string
	// Aggregated returns nil unless the server is the host of a second one, in aggregated mode.
	Aggregated() *Aggregated
	// ProxyClient returns the values of --proxy-client-cert-file and --proxy-client-key-file, for the caller to change.
	ProxyClient() *genericoptions.CertKey
	// Assumptions holds what the server has taken for granted because it runs no containers.
	Assumptions() *assumptions.Log
	Validate() []error
	// New is called before the server configures authentication and admission.
	New(Server) (Parts, error)
}

// Aggregated holds the settings of a server that runs behind the test server, as the chart's does behind kube-apiserver.
type Aggregated struct {
	// GroupSuffix is empty for the default.
	GroupSuffix             string
	DaemonSetNamespaces     []string
	DaemonSetExemptWebhooks []string
	// Resolve waits for the server, and returns its address. It returns nil for another Service, or if the server does not start.
	Resolve func(namespace, service string) *url.URL
	// Signers returns the current content of the server's --signers-config. It fails until the server has started.
	Signers func() (*signers.Configuration, error)
	// Webhooks is set by the host, before it starts.
	Webhooks server.Webhooks
}

// Server is what the kinds need from the server.
type Server struct {
	// Generic is complete only when Parts.Open is called.
	Generic      *genericapiserver.Config
	ClientConfig *rest.Config
	Informers    informers.SharedInformerFactory
	DataDir      string
	// ClientCAs authenticate users.
	ClientCAs []dynamiccertificates.CAContentProvider
	// Audiences is the value of --api-audiences.
	Audiences authenticator.Audiences
	// OIDCIssuer is the value of --oidc-issuer-url.
	OIDCIssuer string
	// OwnResources are served by Pinnace's registries.
	OwnResources []schema.GroupVersionResource
	// DeletesNamespaces is true if the namespace controller runs.
	DeletesNamespaces bool
	// RunsController applies --controllers.
	RunsController func(name string) bool
	// Discovery receives the groups of extension API servers.
	Discovery aggregated.ResourceManager
}

// Parts is what the kinds add to the server.
type Parts struct {
	// Feature sets their Install.
	server.ForeignKinds
	// Roles and Bindings replace the bootstrap objects with the same names.
	Roles    []rbacv1.ClusterRole
	Bindings []rbacv1.ClusterRoleBinding
	// Filters get the authorized requests.
	Filters []server.Filter

	Initializers admission.PluginInitializers
	// ReplacePlugins exchanges some of Pinnace's admission plugins for those of kube-apiserver.
	ReplacePlugins admission.Decorator

	// Open creates the registries, and has the server destroy them.
	Open func(*genericapiserver.GenericAPIServer, pinnacestorage.Foreign) ([]*genericapi.APIGroupVersion, error)
	// Serves reports, after Open, whether kube-apiserver would serve one of Server.OwnResources.
	Serves func(schema.GroupVersionResource) bool
	// Bootstrap creates the initial objects. The server is ready only after it has returned.
	Bootstrap genericapiserver.PostStartHookFunc
	// Run runs controllers until ctx is done.
	Run func(ctx context.Context)
}
