// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"net/http"

	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints"
	"github.com/pinnace-io/pinnace/internal/apiserver/filters"
	"github.com/pinnace-io/pinnace/internal/apiserver/flowcontrol"
	"github.com/pinnace-io/pinnace/internal/apiserver/readiness"
	"github.com/pinnace-io/pinnace/internal/apiserver/serving"
	"github.com/pinnace-io/pinnace/internal/kube/privileged"
)

// buildHandlerChain wraps the API routes in all HTTP filters. As in k8s.io/apiserver, each filter wraps the ones above it, so a
// request passes through them from bottom to top. A program that embeds the server can wrap the result, as "pinnace envtest" does.
// The filters that need the matched route run after all of these, and are listed in internal/apiserver/endpoints/installer.go.
func (c *Config) buildHandlerChain(handler http.Handler, config *genericapiserver.Config) http.Handler {
	proxied := c.Settings.Aggregated != nil // clients reach the server through kube-aggregator
	discovery := endpoints.DiscoveryConfig{Scheme: c.Scheme, Served: c.Served, Delegated: &c.Delegated, Proxied: proxied}

	// The following filters run after authorization, so they see only authorized requests.
	handler = c.features.filter(func(p Parts) []Filter { return p.BeforeHandler }, handler, config)
	streams := endpoints.Streams(c.Served)
	handler = filters.ExceptStreamedWrites(handler, c.writes.Track, streams)
	handler = endpoints.WithDiscovery(handler, discovery, config.AggregatedDiscoveryGroupManager)
	handler = endpoints.WithWatchRoutes(handler, c.watches) // each filter that a watch passes stays on its stack
	if proxied {
		handler = readiness.WithDiscoveryOnlyWhenReady(handler, config.Serializer)
		handler = c.failover.TrackWatches(handler)
	}
	handler = filters.WithPartialMetadata(handler, c.Scheme.Requests)
	handler = filters.WithLabelSelectorRejection(handler, config.Serializer)
	limitMemory := func(next http.Handler) http.Handler { return c.capacity.Filter(next, config.Serializer) }
	handler = filters.ExceptStreamedWrites(handler, limitMemory, config.LongRunningFunc)
	handler = c.features.filter(func(p Parts) []Filter { return p.AfterAuthorization }, handler, config)
	if c.Settings.AllowPrivileged {
		handler = privileged.AllowAll(handler)
	}
	if c.Rollback != nil {
		handler = c.Rollback.Filter(handler, config.Serializer)
	}
	handler = flowcontrol.WithStalledListAbort(handler, config.FlowControl, serving.CloseConnection)
	handler = flowcontrol.WithWatchSeatTimeout(handler)
	handler = serving.WithConnectionLimit(handler, config.Serializer)
	handler = c.handlers.track(handler, config.Serializer)
	if proxied {
		handler = filters.WithoutDuplicateCacheControl(handler)
	}

	c.attachLoopback(handler, config)

	// The default chain adds authorization, flow control, impersonation, audit, authentication, timeouts and panic recovery.
	handler = genericapiserver.DefaultBuildHandlerChain(handler, config)

	// The following filters run before authentication and audit, so they must never reject a request.
	if proxied {
		handler = filters.WithProxyDetection(handler)
	} else {
		handler = c.authenticator.EndWithdrawnWatches(handler, config.LongRunningFunc)
	}
	handler = c.features.filter(func(p Parts) []Filter { return p.BeforeAuthentication }, handler, config)
	handler = filters.WithConnectionDrain(handler, config.ShutdownInitiatedNotify())
	handler = filters.WithLabelSelectorTruncation(handler)
	return handler
}
