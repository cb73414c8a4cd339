// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"context"
	"crypto/x509"
	"errors"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/pkg/generated/clientset/fake"
	"github.com/pinnace-io/pinnace/pkg/pki"
)

func TestKeyCompromisedWhileSigning(t *testing.T) {
	ca, err := pki.NewCA(pki.Terms{Name: "test", NotBefore: time.Now(), NotAfter: time.Now().Add(time.Hour)})
	if err != nil {
		t.Fatal(err)
	}
	csr := &certificatesv1.CertificateSigningRequest{Status: certificatesv1.CertificateSigningRequestStatus{Certificate: ca.CertPEM}}
	for signer, wantRecords := range map[string]int{user.APIServerUser: 0, "external": 1} {
		api := fake.NewSimpleClientset().PKIV1alpha1().IssuedCertificates()
		endpoint := recordingEndpoint{records: Client{API: api}, checkKey: func(context.Context, *x509.Certificate) error { return errors.New("compromised") }}
		err := endpoint.record(request.WithUser(t.Context(), &user.DefaultInfo{Name: signer}), csr)
		if withheld := err != nil; withheld != (wantRecords == 0) {
			t.Errorf("signer %s: got error %v", signer, err)
		}
		if list, err := api.List(t.Context(), metav1.ListOptions{}); err != nil || len(list.Items) != wantRecords {
			t.Errorf("signer %s: got %v, %v; want %d records", signer, list, err, wantRecords)
		}
	}
}
