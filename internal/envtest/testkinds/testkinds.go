// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package testkinds is the interface between a test server and the kinds that only kube-apiserver serves in production.
// Package kubekinds implements it. The server imports only this package, so a program links those kinds only if it
// asks for them. See ADR 0027.
package testkinds

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/spf13/pflag"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/discovery/aggregated"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/kube-openapi/pkg/validation/spec"

	pinnacestorage "github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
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
	Webhooks Webhooks
}

// Webhooks is how a server calls admission webhooks. An aggregated test server uses its host's, because Services have no DNS names.
type Webhooks struct {
	Initializer admission.PluginInitializer
	// Transform changes the cached configurations.
	Transform cache.TransformFunc
}

// Server is what the kinds need from the server.
type Server struct {
	// Generic is complete only when Parts.Open is called.
	Generic      *genericapiserver.Config
	ClientConfig *rest.Config
	Informers    informers.SharedInformerFactory
	DataDir      string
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

// OpenAPI describes the Go types of the kinds.
type OpenAPI struct {
	Definitions common.GetOpenAPIDefinitions
	Name        func(string) (string, spec.Extensions)
}

// Authorizer can also list a user's permissions.
type Authorizer = interface {
	authorizer.Authorizer
	authorizer.RuleResolver
}

// Parts is what the kinds add to the server. A server without them has the zero value.
type Parts struct {
	// Groups names the API groups in which they can be served.
	Groups  []string
	OpenAPI *OpenAPI

	// Tokens authenticates ServiceAccount tokens, and Audiences replaces the server's.
	Tokens    authenticator.Token
	Audiences authenticator.Audiences
	// Roles and Bindings replace the bootstrap objects with the same names.
	Roles    []rbacv1.ClusterRole
	Bindings []rbacv1.ClusterRoleBinding

	// NewNodeAuthorizer is called before Open, if the server has the Node authorizer.
	NewNodeAuthorizer func() Authorizer

	// SetClientCAs is called before Open, with the CAs that authenticate users.
	SetClientCAs func([]dynamiccertificates.CAContentProvider)
	// Filter, if set, gets the authorized requests.
	Filter func(http.Handler) http.Handler
	// AdmissionServices and ConversionServices find the Services of webhooks.
	AdmissionServices, ConversionServices webhook.ServiceResolver
	// WrapWebhooks, if set, changes the clients of admission webhooks.
	WrapWebhooks webhook.AuthenticationInfoResolverWrapper
	// TransformWebhooks, if set, changes their cached configurations.
	TransformWebhooks cache.TransformFunc

	Initializers admission.PluginInitializers
	// NamespaceDelay holds back the namespace controller. Many suites finalize a namespace themselves, and fail on a conflict.
	NamespaceDelay time.Duration

	// Open creates the registries, and has the server destroy them.
	Open func(*genericapiserver.GenericAPIServer, pinnacestorage.Foreign) ([]*genericapi.APIGroupVersion, error)
	// Serves reports, after Open, whether kube-apiserver would serve one of Server.OwnResources.
	Serves func(schema.GroupVersionResource) bool
	// Bootstrap creates the initial objects. The server is ready only after it has returned.
	Bootstrap genericapiserver.PostStartHookFunc
	// Run runs controllers until ctx is done.
	Run func(ctx context.Context)
}
