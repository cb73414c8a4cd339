// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privateca

import (
	"context"
	"crypto/x509"

	localca "github.com/pinnace-io/pinnace/internal/pki/ca/local"
	"github.com/pinnace-io/pinnace/internal/pki/revocation"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

// GuardLogins makes a standalone server refuse the client certificates whose revocation a restore may have lost. Call it before
// Enforce. The caller must run the task if other replicas share its etcd.
func (s *Services) GuardLogins(ctx context.Context, ca *localca.Manager) (task func(context.Context), _ error) {
	guard := &rollback.LoginGuard{Hold: s.config.Hold, RenewAdmin: ca.RenewAdminAfterRestore, Issuers: rollback.Issuers{
		AdminRestoreID: servercerts.AdminRestoreID,
		IsServerCA: func(certificate *x509.Certificate) bool {
			_, found := ca.Ring().Issuer(certificate)
			return found
		},
		IsOwn:      s.isOwn,
		IsClientCA: func(chain []*x509.Certificate) bool { return revocation.Verifies(s.clientCA, chain) },
		FindRecord: s.records.Find,
	}}
	s.logins, s.grants.Logins = guard, guard
	if detect := s.revocations.BeforeRelist; detect != nil {
		// The revocations of a restored etcd must not be confirmed before its hold applies.
		s.revocations.BeforeRelist = func(ctx context.Context, wentBack bool) error {
			if err := detect(ctx, wentBack); err != nil {
				return err
			}
			return guard.Refresh(ctx)
		}
	}
	return guard.Poll, guard.Open(ctx)
}

func (s *Services) isOwn(certificate *x509.Certificate) bool {
	_, _, found := s.catalog.Issuer(certificate)
	return found
}
