// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privateca

import (
	"context"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/admission"
	genericapiserver "k8s.io/apiserver/pkg/server"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/pinnace-io/pinnace/internal/pki/grants"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
)

// EnableEnrollment lets machines use enrollment tokens and renew their own certificates. Call it in standalone mode, after
// Enforce and after authorization is configured. The caller must install the filters of the result, and start its Run method.
func (s *Services) EnableEnrollment(config *genericapiserver.Config) *grants.Service {
	c := s.config
	service := grants.New(grants.Config{
		Group: c.Group, CSRGroup: c.CSRGroup, Catalog: s.catalog, Records: s.records, Revocations: s.revocations,
		EndWhen: s.enforcer.EndWhen, FindSigner: s.findSigner, SingleReplica: c.EmbeddedEtcd, Clock: c.Clock, SteadyClock: c.SteadyClock,
		State: s.grants.Server, GrantsLogins: s.grantsLogins, RecordsWithName: s.index.WithName, RecordsWithKey: s.index.WithKey,
	})
	config.Authentication.Authenticator = service.Authenticator(config.Authentication.Authenticator)
	config.Authorization.Authorizer = service.Authorizer(config.Authorization.Authorizer)
	s.enrollment = service
	s.grants.Listers = append(s.grants.Listers, service.ListTokens)
	return service
}

// WithRenewalCheck serves the checks of idle machines. Install it before authentication, if enrollment is enabled.
func (s *Services) WithRenewalCheck(handler http.Handler) http.Handler {
	return s.checker.Handler(handler)
}

// EnableBootstrapTokens makes the tokens among the Secrets of kube-system grants. It returns the check for their authenticator.
func (s *Services) EnableBootstrapTokens(secrets corev1client.SecretInterface) func(context.Context, *corev1.Secret) error {
	s.bootstrapTokens = &grantstate.BootstrapTokens{Server: s.grants.Server, Secrets: secrets}
	s.grants.Listers = append(s.grants.Listers, s.bootstrapTokens.List)
	return s.bootstrapTokens.Check
}

// GrantAdmission returns the plugin that must follow all others that can change a grant.
func (s *Services) GrantAdmission() admission.Interface {
	return grantstate.Admission{Server: s.grants.Server, BootstrapTokens: s.bootstrapTokens != nil}
}
