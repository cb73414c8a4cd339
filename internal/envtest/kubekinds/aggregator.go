// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	openapinamer "k8s.io/apiserver/pkg/endpoints/openapi"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/rest"
	aggregatorserver "k8s.io/kube-aggregator/pkg/apiserver"
	aggregatorscheme "k8s.io/kube-aggregator/pkg/apiserver/scheme"
	"k8s.io/kubernetes/pkg/generated/openapi"

	pinnacestorage "github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/controllers/garbagecollection"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// aggregator runs kube-aggregator as a filter of the main server. It proxies to extension API servers and merges their
// OpenAPI documents. The main server still lists the groups and stores the APIServices.
type aggregator struct {
	own      []schema.GroupVersionResource
	local    http.Handler
	upstream *aggregatorserver.APIAggregator
}

// filter is called before openAggregator, and no request arrives until both have returned.
func (a *aggregator) filter(local http.Handler) http.Handler {
	a.local = local
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if a.mayProxy(r) {
			defer ignoreAbortAfterDisconnect(r)
			a.upstream.GenericAPIServer.UnprotectedHandler().ServeHTTP(w, r)
		} else {
			local.ServeHTTP(w, r)
		}
	})
}

// ignoreAbortAfterDisconnect must be deferred. The proxy aborts when a client closes a watch, which the server would log as an error.
func ignoreAbortAfterDisconnect(r *http.Request) {
	if !errors.Is(r.Context().Err(), context.Canceled) {
		return
	}
	if reason := recover(); reason != nil && reason != http.ErrAbortHandler { //nolint:errorlint // net/http compares it this way too
		panic(reason)
	}
}

func (a *aggregator) mayProxy(r *http.Request) bool {
	path, isNamedGroup := strings.CutPrefix(r.URL.Path, genericapiserver.APIGroupPrefix+"/")
	if !isNamedGroup {
		return strings.HasPrefix(r.URL.Path, "/openapi/")
	}
	group, below, _ := strings.Cut(path, "/")
	// An aggregated Pinnace registers pki.pinnace.dev, but this server's controllers must keep their own objects.
	// The garbage collector must find the owners that users see, or it would delete their dependents.
	isOwn := func(own schema.GroupVersionResource) bool { return own.Group == group }
	if requestctx.HasServerUser(r.Context()) && slices.ContainsFunc(a.own, isOwn) && !strings.HasSuffix(r.UserAgent(), garbagecollection.Name) {
		return false
	}
	return below != ""
}

// localDelegate is the main server as kube-aggregator sees it.
type localDelegate struct {
	genericapiserver.DelegationTarget
}

// ListedPaths is not empty, because kube-aggregator would then omit the delegate's OpenAPI v2 document.
func (localDelegate) ListedPaths() []string { return []string{"/openapi/v2"} }

func (k *kinds) openAggregator(main *genericapiserver.GenericAPIServer, storage pinnacestorage.Foreign) error {
	config := genericapiserver.NewRecommendedConfig(aggregatorscheme.Codecs)
	config.BuildHandlerChainFunc = func(handler http.Handler, _ *genericapiserver.Config) http.Handler { return handler }
	config.EnableIndex, config.EnableMetrics, config.EnableProfiling = false, false, false
	config.StorageObjectCountTracker = nil
	// The main server runs the first hook. The second would wait for a Lease that only kube-apiserver creates.
	config.DisabledPostStartHooks.Insert("max-in-flight-filter", aggregatorserver.StorageVersionPostStartHookName)
	config.ExternalAddress, config.EffectiveVersion = k.Generic.ExternalAddress, k.Generic.EffectiveVersion
	config.LoopbackClientConfig = rest.CopyConfig(k.ClientConfig)
	config.LoopbackClientConfig.UserAgent = "kube-apiserver/pinnace"
	config.SharedInformerFactory = k.Informers
	config.AggregatedDiscoveryGroupManager = k.Discovery
	config.MergedResourceConfig, config.RESTOptionsGetter = k.enabled, apiServiceStorage(storage)
	namer := openapinamer.NewDefinitionNamer(aggregatorscheme.Scheme)
	config.OpenAPIV3Config = genericapiserver.DefaultOpenAPIV3Config(openapi.GetOpenAPIDefinitions, namer)
	config.OpenAPIConfig = k.Generic.OpenAPIConfig
	config.SkipOpenAPIInstallation = true

	upstream, err := (&aggregatorserver.Config{GenericConfig: config, ExtraConfig: aggregatorserver.ExtraConfig{
		ProxyClientCertFile: k.options.proxyClient.CertFile, ProxyClientKeyFile: k.options.proxyClient.KeyFile,
		ServiceResolver: k.extensionServices(), RejectForwardingRedirects: k.options.rejectRedirects,
	}}).Complete().NewWithDelegate(localDelegate{genericapiserver.NewEmptyDelegateWithCustomHandler(k.aggregator.local)})
	if err != nil {
		return fmt.Errorf("creating the aggregator for --proxy-client-cert-file: %w", err)
	}
	k.aggregator.upstream = upstream
	main.RegisterDestroyFunc(upstream.GenericAPIServer.Destroy)
	// Its own routes have no admission. Without them, requests for APIServices reach the main server.
	routes := upstream.GenericAPIServer.Handler.GoRestfulContainer
	for _, service := range routes.RegisteredWebServices() {
		if err := routes.Remove(service); err != nil {
			return err
		}
	}
	for name, signal := range upstream.GenericAPIServer.MuxAndDiscoveryCompleteSignals() {
		if err := main.RegisterMuxAndDiscoveryCompleteSignal(name, signal); err != nil {
			return err
		}
	}
	return nil
}

// start runs the controllers until ctx is done. It reads the OpenAPI documents, so the main server must have all routes.
func (a *aggregator) start(ctx context.Context) error {
	if _, err := a.upstream.PrepareRun(); err != nil {
		return fmt.Errorf("starting the aggregator: %w", err)
	}
	a.upstream.GenericAPIServer.RunPostStartHooks(ctx)
	return nil
}

// checkStarted succeeds once the stored APIServices are served.
func (a *aggregator) checkStarted(context.Context) error {
	for _, check := range a.upstream.GenericAPIServer.HealthzChecks() {
		if strings.HasPrefix(check.Name(), "poststarthook/") && check.Check(nil) != nil {
			return fmt.Errorf("waiting for %s", check.Name())
		}
	}
	return nil
}
