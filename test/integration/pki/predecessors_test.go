// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"net/http"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func TestRevocationReachesEarlierCertificates(t *testing.T) {
	t.Parallel()
	s := start(t, &envtest.Environment{})
	reissue := func(t *testing.T, signer, name string, c credential) credential {
		return s.awaitCertificate(t, s.approvedCSRForKey(t, signer, name, c.keyPEM), c.keyPEM)
	}
	reasons := func(t *testing.T, credentials ...credential) (got []pkiv1alpha1.RevocationReason) {
		for _, c := range credentials {
			record, err := s.pki.IssuedCertificates().Get(t.Context(), c.serial(), metav1.GetOptions{})
			require.NoError(t, err)
			got = append(got, record.Status.RevocationReason)
		}
		return got
	}
	for reason, wantEarlier := range map[pkiv1alpha1.RevocationReason]pkiv1alpha1.RevocationReason{
		pkiv1alpha1.ReasonUnspecified: pkiv1alpha1.ReasonUnspecified, pkiv1alpha1.ReasonSuperseded: "",
		pkiv1alpha1.ReasonCessationOfOperation: pkiv1alpha1.ReasonCessationOfOperation,
	} {
		t.Run(string(reason), func(t *testing.T) {
			t.Parallel()
			first, otherKey := s.issue(t, servingSigner, "cart.test"), s.issue(t, servingSigner, "cart.test")
			second, otherName := reissue(t, servingSigner, "cart.test", first), reissue(t, servingSigner, "store.test", first)
			named := reissue(t, servingSigner, "cart.test", first)
			later := reissue(t, servingSigner, "cart.test", first)
			require.NoError(t, errorOf(s.revoke(t, spec{Certificate: string(named.certPEM), Reason: reason})))
			want := []pkiv1alpha1.RevocationReason{wantEarlier, wantEarlier, reason, "", "", ""}
			require.NoError(t, ts.DiffError(want, reasons(t, first, second, named, later, otherKey, otherName)))
		})
	}
	t.Run("of another signer", func(t *testing.T) {
		t.Parallel()
		login := s.issue(t, loginSigner, "ada.test")
		named := spec{SerialNumber: reissue(t, servingSigner, "ada.test", login).serial()}
		_, err := s.revoker(t, servingSigner).revoke(t, named)
		wantStatus(t, err, http.StatusForbidden, login.serial())
		require.NoError(t, s.withCredential(login).login(t.Context()))
		_, err = s.revoke(t, named)
		wantStatus(t, err, http.StatusConflict, "already exists")
		s.withCredential(login).wantUnauthorized(t)
	})
}
