// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package loopback

import (
	"net/http"

	apifilters "k8s.io/apiserver/pkg/endpoints/filters"
	genericapiserver "k8s.io/apiserver/pkg/server"
	serverfilters "k8s.io/apiserver/pkg/server/filters"
)

// buildChain is DefaultBuildHandlerChain, in the same order, without the filters for:
//
//   - Flow control, from which the loopback user is exempt.
//   - Browsers, proxies and connections: CORS, HSTS, Cache-Control and GOAWAY.
//   - Startup, shutdown, timeouts, watches and impersonation. The transport handles the first three itself, and sends
//     watches and impersonated requests over the network.
//   - Tracing and the latency metrics of the filters. A server that exports traces does not attach a Router.
func buildChain(handler http.Handler, c *genericapiserver.Config) http.Handler {
	handler = apifilters.WithAuthorization(handler, c.Authorization.Authorizer, c.Serializer)
	handler = apifilters.WithAudit(handler, c.AuditBackend, c.AuditPolicyRuleEvaluator, c.LongRunningFunc)
	unauthorized := apifilters.WithFailedAuthenticationAudit(apifilters.Unauthorized(c.Serializer), c.AuditBackend, c.AuditPolicyRuleEvaluator)
	handler = apifilters.WithAuthentication(handler, c.Authentication.Authenticator, unauthorized, c.Authentication.APIAudiences, c.Authentication.RequestHeaderConfig)
	handler = apifilters.WithWarningRecorder(handler)
	handler = apifilters.WithRequestDeadline(handler, c.AuditBackend, c.AuditPolicyRuleEvaluator, c.LongRunningFunc, c.Serializer, c.RequestTimeout)
	handler = serverfilters.WithHTTPLogging(handler)
	handler = apifilters.WithLatencyTrackers(handler)
	handler = apifilters.WithRequestInfo(handler, c.RequestInfoResolver)
	handler = apifilters.WithRequestReceivedTimestamp(handler)
	handler = serverfilters.WithPanicRecovery(handler, c.RequestInfoResolver)
	return apifilters.WithAuditInit(handler)
}
