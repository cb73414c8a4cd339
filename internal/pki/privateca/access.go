// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privateca

import (
	"context"
	"crypto/x509"
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/healthz"

	"github.com/pinnace-io/pinnace/internal/pki/grants"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/server"
)

// newAccessControl returns the parts with which a standalone server rejects revoked certificates, and lets machines enroll and renew.
// In aggregated mode, kube-apiserver authenticates the clients.
func (s *services) newAccessControl(ctx context.Context) (server.Parts, error) {
	core := s.core
	s.catalog.Own = core.OwnCA.Ring
	enforcer := revocation.NewEnforcer(s.revocations, core.Generic.SecureServing.ClientCA)
	enforcer.KeysConfirmedAt, enforcer.FindRecord, enforcer.IsOwn = core.OwnCA.KeysConfirmedAt, s.index.SeriesRecord, s.isOwn
	enrollment := grants.New(grants.Config{
		Group: s.groups.pki.Group, CSRGroup: s.groups.csr.Group, Catalog: s.catalog, Records: s.records, Revocations: s.revocations,
		EndWhen: enforcer.EndWhen, FindSigner: s.findSigner, SingleReplica: core.Settings.Embedded(), Clock: core.Settings.Clock, SteadyClock: s.steadyClock,
		State: s.grants.Server, GrantsLogins: s.grantsLogins, RecordsWithName: s.index.WithName, RecordsWithKey: s.index.WithKey,
	})
	s.enforcer, s.enrollment = enforcer, enrollment

	var tokens *grantstate.BootstrapTokens
	parts := server.Parts{
		BeforeAuthentication: []server.Filter{func(next http.Handler, _ *genericapiserver.Config) http.Handler {
			return s.checker.Handler(enrollment.WithRoots(next))
		}},
		WrapAuthenticator: func(next authenticator.Request) authenticator.Request {
			return enrollment.Authenticator(enforcer.Authenticator(next))
		},
		WrapAuthorizer: func(next authorizer.Authorizer) authorizer.Authorizer { return enrollment.Authorizer(next) },
		AfterAuthorization: []server.Filter{func(handler http.Handler, config *genericapiserver.Config) http.Handler {
			handler = s.grants.Filter(s.hold.WithEndpoint(handler, config.Serializer))
			if tokens != nil {
				handler = tokens.Filter(handler, enforcer.EndWhen)
			}
			handler = enforcer.Filter(handler, config.Serializer, config.LongRunningFunc)
			return enrollment.Filter(handler, config.Serializer)
		}},
		BeforePlugins: enrollment.Admission(),
		// This check fails while the replica may have missed a revocation or the retirement of a CA key.
		ReadyChecks: []healthz.HealthChecker{enforcer.ReadyCheck()},
		Tasks:       []server.Task{enrollment.Run, func(ctx context.Context) { core.OwnCA.ReplaceRevokedAdmin(ctx, s.revocations) }},
	}
	if core.Settings.Standalone.BootstrapTokens {
		tokens = &grantstate.BootstrapTokens{Server: s.grants.Server, Secrets: core.HostClient.CoreV1().Secrets(metav1.NamespaceSystem)}
		s.grants.Listers = append(s.grants.Listers, tokens.List)
		parts.BootstrapTokens = &server.BootstrapTokens{Check: tokens.Check, Clock: s.steadyClock}
	}
	s.grants.Listers = append(s.grants.Listers, enrollment.ListTokens)
	if !s.hold.WithLogins {
		return parts, nil
	}
	logins := s.newLoginGuard()
	enforcer.CheckRestore = logins.Check
	if !core.Settings.Embedded() {
		parts.ServingTasks = []server.Task{logins.Poll} // another replica can begin or end the hold
	}
	return parts, logins.Open(ctx)
}

// newLoginGuard refuses the client certificates whose revocation a restore may have lost.
func (s *services) newLoginGuard() *rollback.LoginGuard {
	ca := s.core.OwnCA
	guard := &rollback.LoginGuard{Hold: s.hold, RenewAdmin: ca.RenewAdminAfterRestore, Issuers: rollback.Issuers{
		AdminRestoreID: servercerts.AdminRestoreID,
		IsServerCA: func(certificate *x509.Certificate) bool {
			_, found := ca.Ring().Issuer(certificate)
			return found
		},
		IsOwn:      s.isOwn,
		IsClientCA: func(chain []*x509.Certificate) bool { return revocation.Verifies(s.core.ExtraCA, chain) },
		FindRecord: s.records.Find,
	}}
	s.grants.Logins = guard
	if detect := s.revocations.BeforeRelist; detect != nil {
		// The revocations of a restored etcd must not be confirmed before its hold applies.
		s.revocations.BeforeRelist = func(ctx context.Context, wentBack bool) error {
			if err := detect(ctx, wentBack); err != nil {
				return err
			}
			return guard.Refresh(ctx)
		}
	}
	return guard
}

func (s *services) isOwn(certificate *x509.Certificate) bool {
	_, _, found := s.catalog.Issuer(certificate)
	return found
}
