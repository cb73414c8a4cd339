// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"crypto/x509"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/registry/pki/issuedcertificate"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

func recordFrom(t *testing.T, ca certs.CA, issuedBy string) pkiv1alpha1.IssuedCertificate {
	t.Helper()
	certificate, err := ca.Issue(&x509.Certificate{DNSNames: []string{"a.test"}, NotAfter: time.Now().Add(time.Hour)}, ca.Signer.Public(), nil)
	require.NoError(t, err)
	if diff := cmp.Diff(certificate.AuthorityKeyId, authorityKeyID(certificate.Raw)); diff != "" {
		t.Errorf("authority key identifier (-want +got):\n%s", diff)
	}
	return *newRecord(certificate, &certificatesv1.CertificateSigningRequest{}, issuedBy)
}

func TestTableStates(t *testing.T) {
	first, second := newCA(t), newCA(t) // they have the same subject
	recertified := *first.Certificate()
	recertified.Raw, recertified.SubjectKeyId = []byte("another certificate"), []byte("another identifier")
	revoked := recordFrom(t, first, user.APIServerUser)
	revoked.Status.RevocationTime = new(metav1.Now())
	list := &pkiv1alpha1.IssuedCertificateList{Items: []pkiv1alpha1.IssuedCertificate{
		recordFrom(t, first, user.APIServerUser), recordFrom(t, second, user.APIServerUser), recordFrom(t, first, "an external signer"), revoked,
	}}
	generated := table.NewConvertor[*pkiv1alpha1.IssuedCertificate](issuedcertificate.NewColumns(clock.RealClock{}))
	tables := &Tables{Clock: clock.RealClock{}}
	for _, step := range []struct {
		name string
		cas  []*x509.Certificate
		want []string
	}{
		{"both keys", []*x509.Certificate{first.Certificate(), second.Certificate()}, []string{"Valid", "Valid", "Valid", "Revoked"}},
		{"the first is retired", []*x509.Certificate{second.Certificate()}, []string{"Retired", "Valid", "Valid", "Revoked"}},
		{"the first has another identifier", []*x509.Certificate{&recertified}, []string{"Valid", "Retired", "Valid", "Revoked"}},
		{"unknown keys", nil, []string{"Valid", "Valid", "Valid", "Revoked"}},
	} {
		tables.CAs = func() []*x509.Certificate { return step.cas }
		converted, err := tables.convert(t.Context(), generated, list, nil)
		require.NoError(t, err)
		var got []string
		for _, row := range converted.Rows {
			got = append(got, row.Cells[issuedcertificate.StateColumn].(string))
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.name, diff)
		}
		// Parsing a certificate or checking its signature takes dozens of allocations.
		issuers := tables.currentIssuers()
		for i := range list.Items {
			if allocations := testing.AllocsPerRun(5, func() { issuers.StateOf(&list.Items[i], time.Now()) }); allocations > 2 {
				t.Errorf("%s: the state of record %d takes %.0f allocations, want at most 2", step.name, i, allocations)
			}
		}
	}
}
