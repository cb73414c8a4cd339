// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package services

import (
	"net/http"

	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/pki/grants"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// EnableEnrollment lets machines use enrollment tokens and renew their own certificates. Call it in standalone mode, after
// Enforce and after authorization is configured. The caller must install the filters of the result, and start its Run method.
func (s *Services) EnableEnrollment(config *genericapiserver.Config, hold rollback.Hold) *grants.Service {
	c := s.config
	service := grants.New(grants.Config{
		Group: c.Group, CSRGroup: c.CSRGroup, Catalog: s.catalog, Records: s.records, Revocations: s.revocations,
		EndWhen: s.enforcer.EndWhen, FindSigner: s.findSigner, SingleReplica: c.EmbeddedEtcd, Clock: c.Clock, Hold: hold,
		RecordsWithName: s.index.WithName,
	})
	config.Authentication.Authenticator = service.Authenticator(config.Authentication.Authenticator)
	config.Authorization.Authorizer = service.Authorizer(config.Authorization.Authorizer)
	s.enrollment = service
	return service
}

// WithRenewalCheck serves the checks of idle machines. Install it before authentication, if enrollment is enabled.
func (s *Services) WithRenewalCheck(handler http.Handler) http.Handler {
	return s.checker.Handler(handler)
}
