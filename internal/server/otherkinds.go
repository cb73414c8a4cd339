// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"net/http"
	"slices"
	"time"

	apiextensionsclient "k8s.io/apiextensions-apiserver/pkg/client/clientset/clientset/typed/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/pinnace-io/pinnace/internal/apiserver/customkinds"
	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/authz"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// CustomResources are served by a delegate, which gets the requests that match no route of this server.
type CustomResources struct {
	// Definitions lets the controllers find the kinds.
	Definitions apiextensionsclient.CustomResourceDefinitionInterface
	NewDelegate func(DelegateConfig) (Delegate, error)
}

// DelegateConfig is what the delegate shares with this server.
type DelegateConfig struct {
	Storage  storage.Applied
	Foreign  ForeignKinds
	NotFound http.Handler
}

// Delegate is destroyed together with this server.
type Delegate interface {
	genericapiserver.DelegationTarget
	// InstallInto adds the delegate's hooks and documents.
	InstallInto(*genericapiserver.GenericAPIServer) error
}

// ForeignKinds have a scheme and registries of their own, as kube-apiserver's Pods, Nodes and Services do in a test server. The
// zero value has no kinds, and changes nothing.
type ForeignKinds struct {
	// Groups names the API groups in which they can be served.
	Groups  []string
	OpenAPI *ForeignOpenAPI
	// Install creates the registries, and has the server destroy them. It may remove endpoints from the server's own APIs.
	Install func(_ *genericapiserver.GenericAPIServer, _ storage.Foreign, own []endpoints.API) ([]*genericapi.APIGroupVersion, error)

	// Tokens authenticates ServiceAccount tokens. Audiences applies if the server has none.
	Tokens    authenticator.Token
	Audiences authenticator.Audiences
	// NewNodeAuthorizer is called if the server has the Node authorizer.
	NewNodeAuthorizer func() authz.Decider

	// AdmissionServices and ConversionServices find the Services of webhooks.
	AdmissionServices, ConversionServices webhook.ServiceResolver
	// WrapWebhooks changes the clients of admission webhooks, and TransformWebhooks their cached configurations.
	WrapWebhooks      webhook.AuthenticationInfoResolverWrapper
	TransformWebhooks cache.TransformFunc

	// HasAggregator is true if APIServices can add the groups of other servers.
	HasAggregator bool
	// NamespaceDelay holds back the namespace controller.
	NamespaceDelay time.Duration
}

// ForeignOpenAPI describes the Go types of foreign kinds.
type ForeignOpenAPI struct {
	Definitions common.GetOpenAPIDefinitions
	Name        func(string) (string, spec.Extensions)
}

// CompiledGroups returns the groups that do not come from CRDs: the served ones, and the foreign ones, which have only a name.
func (f ForeignKinds) CompiledGroups(served []scheme.Served) []scheme.Served {
	groups := slices.Clone(served)
	for _, name := range f.Groups {
		groups = append(groups, scheme.Served{As: schema.GroupVersion{Group: name}})
	}
	return groups
}

func (c *Config) installForeignKinds(server *genericapiserver.GenericAPIServer, own []endpoints.API) ([]*genericapi.APIGroupVersion, error) {
	if c.single.foreign().Install == nil {
		return nil, nil
	}
	// Shared watches and the limit on patches know only the types of c.Scheme.
	cached := storage.WithShardSelectorErrors(c.capacity.Decorate(c.Backend.Decorator()))
	uncached := storage.WithShardSelectorErrors(c.capacity.Decorate(c.Backend.Uncached()))
	return c.single.foreign().Install(server, c.storage.Foreign(c.Generic, cached, uncached), own)
}

// newDelegatingServer creates the generic server, with the delegate for custom resources if there is one.
func (c *Config) newDelegatingServer(config genericapiserver.CompletedConfig, notFound http.Handler) (*genericapiserver.GenericAPIServer, error) {
	if c.single.customResources == nil {
		return config.New("pinnace", genericapiserver.NewEmptyDelegateWithCustomHandler(notFound))
	}
	delegate, err := c.single.customResources.NewDelegate(DelegateConfig{Storage: c.storage, Foreign: c.single.foreign(), NotFound: notFound})
	if err != nil {
		return nil, err
	}
	server, err := config.New("pinnace", delegate)
	if err == nil {
		err = delegate.InstallInto(server)
	}
	if err != nil {
		delegate.Destroy()
		return nil, err
	}
	return server, nil
}

// newCustomKinds returns the controllers' view of custom resources. They need it even if custom resources are turned off,
// because an earlier run may have stored some.
func (c *Config) newCustomKinds() *customkinds.Catalog {
	compiled := c.single.foreign().CompiledGroups(c.Served)
	catalog := &customkinds.Catalog{
		KV:           c.Backend.KV(),
		Prefix:       c.Settings.EtcdPrefix(),
		Transformers: func() value.ResourceTransformers { return c.Generic.ResourceTransformers }, // set later, with the storage
		Compiled: func(group string) bool {
			// Like a compiled group, that of an extension API server is found through discovery.
			return c.Delegated.IsProxied(group) ||
				slices.ContainsFunc(compiled, func(served scheme.Served) bool { return served.As.Group == group })
		},
	}
	if c.single.foreign().HasAggregator {
		catalog.Extensions = c.Delegated.Proxied
	}
	if c.single.customResources != nil {
		catalog.Definitions = c.single.customResources.Definitions
	}
	return catalog
}
