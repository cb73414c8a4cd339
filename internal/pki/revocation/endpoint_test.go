// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"math/big"
	"net/http"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/user"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func TestRevoke(t *testing.T) {
	withReplica(t, func(r *replica) {
		recorded, decimal := r.issue(r.web, r.newKey(), webSigner), r.issue(r.web, r.newKey(), webSigner)
		unrecorded, external := r.issue(r.web, r.newKey(), ""), r.issue(r.client, r.newKey(), "")
		for leaf, s := range map[*x509.Certificate]spec{
			recorded:   {SerialNumber: serialOf(recorded), Reason: pkiv1alpha1.ReasonSuperseded},
			unrecorded: {SerialNumber: serialOf(unrecorded), Authority: "web"},
			external:   specOf(external, ""),
		} {
			require.NoError(r, r.revoke(s, metav1.DryRunAll))
			require.NoError(r, r.Mirror.Confirm(r.Context()))
			r.wantRevoked(false, leaf)
			require.NoError(r, r.revoke(s))
			r.wantRevoked(true, leaf)
			r.wantError(r.revoke(s), "already exists")
		}
		if digits := decimal.SerialNumber.String(); len(digits)%2 == 0 {
			require.NoError(r, r.revoke(spec{SerialNumber: digits}))
		} else {
			require.NoError(r, r.revoke(spec{SerialNumber: "0" + digits}))
		}
		r.wantRevoked(true, decimal)
		if record, err := r.Records.Find(r.Context(), recorded); err != nil || record.Status.RevocationReason != pkiv1alpha1.ReasonSuperseded {
			r.Errorf("got record %v, %v; want it marked as superseded", record, err)
		}
	})
}

func TestRevokeRejects(t *testing.T) {
	withReplica(t, func(r *replica) {
		key := r.newKey()
		recorded := r.issue(r.web, key, webSigner)
		fingerprint := sha256.Sum256(recorded.Raw)
		r.deniedSigner = apiSigner
		for want, s := range map[string]spec{
			"set certificate or serialNumber":          {},
			"spec.certificate: Invalid value":          {Certificate: "not PEM"},
			`spec.authority: Not found: "typo"`:        {SerialNumber: "01", Authority: "typo"},
			"name the authority that issued it":        {SerialNumber: strings.Repeat("ab", 10)},
			"appears to be decimal":                    {SerialNumber: strings.Repeat("12", 15)},
			"exceeds 20 octets":                        {SerialNumber: strings.Repeat("ab", 32)},
			"but the fingerprint of":                   {SerialNumber: certs.Serial(new(big.Int).SetBytes(fingerprint[:]))},
			`not a key of authority "pinnace"`:         {SerialNumber: serialOf(recorded), Authority: "pinnace"},
			"is a root CA":                             specOf(r.web.Certificate(), ""),
			"is not one of this server's CAs":          specOf(r.issue(r.newCA("web"), key, ""), ""), // same issuer name, other key
			"was retired or removed":                   specOf(r.issue(r.newCA("retired"), key, webSigner), ""),
			`certificates of signer "example.com/api"`: specOf(r.issue(r.web, key, apiSigner), ""),
			"so all of them are required":              specOf(r.issue(r.web, key, ""), ""),
		} {
			r.wantError(r.revoke(s), want)
		}
		r.Clock.(*clocktesting.FakePassiveClock).SetTime(recorded.NotAfter.Add(time.Second))
		r.wantError(r.revoke(specOf(recorded, "")), "already expired")
		if stored := r.etcd.values(); len(stored) > 0 {
			r.Errorf("rejected requests stored %v", stored)
		}
	})
}

func TestKeyCompromiseRevokesAllCertificatesOfTheKey(t *testing.T) {
	withReplica(t, func(r *replica) {
		key := r.newKey()
		first, second, denied := r.issue(r.web, key, webSigner), r.issue(r.own, key, webSigner), r.issue(r.own, key, apiSigner)
		unrelated := r.issue(r.web, r.newKey(), webSigner)
		require.NoError(r, r.revoke(specOf(first, "")))
		require.NoError(r, r.Mirror.CheckKey(r.Context(), first))

		r.deniedSigner = apiSigner
		r.wantError(r.revoke(specOf(first, keyCompromise)), "of the same key: "+serialOf(denied))
		r.wantRevoked(true, first, second, r.issue(r.web, key, ""))
		r.wantRevoked(false, unrelated, r.issue(r.client, key, ""))
		r.wantError(r.Mirror.CheckKey(r.Context(), first), "revoked for keyCompromise")
		require.NoError(r, r.Mirror.CheckKey(r.Context(), unrelated))
	})
}

func TestRevokingAnAdminBlocksRenewalsOfItsKey(t *testing.T) {
	withReplica(t, func(r *replica) {
		key := r.newKey()
		require.NoError(r, r.revoke(specOf(r.issue(r.own, key, "", user.SystemPrivilegedGroup), "")))
		r.wantRevoked(true, r.issue(r.own, key, "", user.SystemPrivilegedGroup))
		r.wantRevoked(false, r.issue(r.own, key, ""), r.issue(r.own, r.newKey(), "", user.SystemPrivilegedGroup))
	})
}

func TestRevokeFailsUntilItIsEnforced(t *testing.T) {
	withReplica(t, func(r *replica) {
		r.etcd.locked(func() { r.etcd.stalled = true })
		r.wantError(r.revoke(specOf(r.issue(r.web, r.newKey(), webSigner), "")), "may not be in effect yet")
	})
}

func TestAuthenticatorRejectsRevokedCertificates(t *testing.T) {
	withReplica(t, func(r *replica) {
		revoked, valid := r.issue(r.own, r.newKey(), ""), r.issue(r.own, r.newKey(), "")
		require.NoError(r, r.revoke(specOf(revoked, "")))
		auth := NewEnforcer(r.Mirror, r.ClientCA).Authenticator(authenticator.RequestFunc(func(*http.Request) (*authenticator.Response, bool, error) {
			return &authenticator.Response{}, true, nil
		}))
		for state, want := range map[*tls.ConnectionState]bool{
			nil: true,
			{PeerCertificates: []*x509.Certificate{valid}}:          true,
			{PeerCertificates: []*x509.Certificate{revoked}}:        false,
			{PeerCertificates: []*x509.Certificate{valid, revoked}}: false,
		} {
			if _, ok, err := auth.AuthenticateRequest(&http.Request{TLS: state}); ok != want || (err == nil) != want {
				r.Errorf("got %t, %v; want authenticated = %t", ok, err, want)
			}
		}
	})
}
