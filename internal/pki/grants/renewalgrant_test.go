// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"context"
	"crypto"
	"crypto/x509"
	"math/big"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/certs"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

type fakeRevocations struct {
	certificate *pkiv1alpha1.CertificateRevocation
	key, origin bool
}

func (fakeRevocations) Confirm(context.Context) error       { return nil }
func (f fakeRevocations) Compromised(crypto.PublicKey) bool { return f.key }
func (f fakeRevocations) OriginRevoked(string) bool         { return f.origin }
func (f fakeRevocations) Lookup(*x509.Certificate) *pkiv1alpha1.CertificateRevocation {
	return f.certificate
}

// The old certificate was valid when the request was authenticated. Commit must notice what has happened to it since.
func TestRenewalIsRecheckedAfterItsRecordIsStored(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, time.December, 1, 0, 0, 0, 0, time.UTC)
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	ca, err := certs.NewRoot(certs.DefaultRoot("test", now, 0), key)
	require.NoError(t, err)
	old, err := ca.Sign(&x509.Certificate{SerialNumber: big.NewInt(0x2a), NotBefore: now, NotAfter: now.Add(time.Hour)}, key.Public())
	require.NoError(t, err)
	record := &pkiv1alpha1.IssuedCertificate{Spec: pkiv1alpha1.IssuedCertificateSpec{
		SerialNumber: "2a", SelfRenewal: &pkiv1alpha1.SelfRenewal{Origin: "01"},
	}}

	for name, test := range map[string]struct {
		revocations fakeRevocations
		elapsed     time.Duration
		retired     bool
		want        string
	}{
		"unchanged":       {},
		"revoked":         {revocations: fakeRevocations{certificate: &pkiv1alpha1.CertificateRevocation{}}, want: "certificate 2a is revoked"},
		"key compromised": {revocations: fakeRevocations{key: true}, want: "certificate 2a has a key that is revoked"},
		"origin revoked":  {revocations: fakeRevocations{origin: true}, want: "certificate 2a is revoked together with an earlier or later renewal"},
		"expired":         {elapsed: 2 * time.Hour, want: "certificate 2a expired at 2026-12-01T01:00:00Z"},
		"CA key retired":  {retired: true, want: "the CA key of certificate 2a was retired"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			catalog := &cacontroller.Catalog{}
			if !test.retired {
				catalog.Own = func() keyring.Ring { return keyring.Ring{Keys: []keyring.Key{{CA: ca, Phase: keyring.Active}}} }
			}
			clock := clocktesting.NewFakePassiveClock(now.Add(test.elapsed))
			service := New(Config{
				Catalog: catalog, Revocations: test.revocations, SingleReplica: true, Clock: clock, State: &grantstate.Server{Catalog: catalog, Clock: clock},
				FindSigner: func(string) *signing.Signer { return &signing.Signer{} },
			})
			var got string
			if err := (&renewalGrant{Service: service, old: old, record: record, issuer: keyring.Key{CA: ca}}).Commit(t.Context(), nil); apierrors.IsUnauthorized(err) {
				got = err.Error()
			} else {
				require.NoError(t, err)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("refusal (-want +got):\n%s", diff)
			}
		})
	}
}
