// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// foreignCertificate creates a certificate that claims the given issuer but is signed with a newly generated key.
func foreignCertificate(t *testing.T, template, issuer *x509.Certificate) []byte {
	t.Helper()
	public, private, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	der, err := x509.CreateCertificate(rand.Reader, template, &x509.Certificate{RawSubject: issuer.RawSubject, Subject: issuer.Subject}, public, private)
	require.NoError(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

func externalCertificate(t *testing.T, serial *big.Int, dnsNames ...string) []byte {
	t.Helper()
	return foreignCertificate(t, &x509.Certificate{SerialNumber: serial, NotAfter: time.Now().Add(time.Hour), DNSNames: dnsNames},
		&x509.Certificate{Subject: pkix.Name{CommonName: "external"}})
}

func (s server) records(t *testing.T, selector string) []pkiv1alpha1.IssuedCertificate {
	t.Helper()
	list, err := s.pki.IssuedCertificates().List(t.Context(), metav1.ListOptions{FieldSelector: selector})
	require.NoError(t, err)
	return list.Items
}

func TestRecords(t *testing.T) {
	t.Parallel()
	s := start(t, &envtest.Environment{})

	t.Run("outlives its CSR", func(t *testing.T) {
		web := s.issue(t, servingSigner, "web.example.test")
		csr, err := s.kube.CertificatesV1().CertificateSigningRequests().Get(t.Context(), web.csr, metav1.GetOptions{})
		require.NoError(t, err)
		require.NoError(t, s.kube.CertificatesV1().CertificateSigningRequests().Delete(t.Context(), web.csr, metav1.DeleteOptions{}))
		record, err := s.pki.IssuedCertificates().Get(t.Context(), web.serial(), metav1.GetOptions{})
		require.NoError(t, err)
		want := pkiv1alpha1.IssuedCertificateSpec{
			SerialNumber: web.serial(), Subject: "CN=web.example.test", SubjectAltNames: []string{"DNS:web.example.test"}, Issuer: "CN=pinnace-serving-ca",
			NotBefore: metav1.NewTime(web.NotBefore), NotAfter: metav1.NewTime(web.NotAfter), Certificate: web.Raw,
			SignerName: servingSigner, Requester: "kubernetes-admin", IssuedBy: "system:apiserver", Request: pkiv1alpha1.RequestReference{Name: web.csr, UID: csr.UID},
		}
		if diff := cmp.Diff(want, record.Spec); diff != "" {
			t.Errorf("record (-want +got):\n%s", diff)
		}
		record.Spec.SignerName = externalSigner
		if _, err := s.pki.IssuedCertificates().Update(t.Context(), record, metav1.UpdateOptions{}); !apierrors.IsInvalid(err) {
			t.Errorf("changing the signer: got %v, want Invalid", err)
		}
		record.ObjectMeta = metav1.ObjectMeta{Name: "forged"}
		if _, err := s.revoker(t, externalSigner).pki.IssuedCertificates().Create(t.Context(), record, metav1.CreateOptions{}); !apierrors.IsInvalid(err) {
			t.Errorf("creating a record as a user: got %v, want Invalid", err)
		}
	})

	t.Run("external signers can repeat serial numbers and certificates", func(t *testing.T) {
		for _, serial := range []string{"01", "0102030405060708090a"} {
			number, _ := new(big.Int).SetString(serial, 16)
			first, second := externalCertificate(t, number), externalCertificate(t, number)
			for _, certificate := range [][]byte{first, second, first, second} {
				require.NoError(t, s.storeExternally(t, certificate, metav1.UpdateOptions{}))
			}
			if got := s.records(t, "spec.serialNumber="+serial); len(got) != 2 || got[0].Spec.IssuedBy != "kubernetes-admin" {
				t.Errorf("serial %s: got %v, want two records of certificates from kubernetes-admin", serial, got)
			}
		}
	})

	t.Run("a huge certificate", func(t *testing.T) {
		names := make([]string, 6000)
		for i := range names {
			names[i] = fmt.Sprintf("%s.%d.test", strings.Repeat("x", 60), i)
		}
		require.NoError(t, s.storeExternally(t, externalCertificate(t, big.NewInt(2), names...), metav1.UpdateOptions{}))
		if got := s.records(t, "spec.serialNumber=02"); len(got) != 1 || len(got[0].Spec.SubjectAltNames) != 100 || got[0].Spec.Certificate != nil {
			t.Errorf("got %d records, want one with 100 names and no certificate", len(got))
		}
	})

	t.Run("a dry run is not recorded", func(t *testing.T) {
		require.NoError(t, s.storeExternally(t, externalCertificate(t, big.NewInt(3)), metav1.UpdateOptions{DryRun: []string{metav1.DryRunAll}}))
		if got := s.records(t, "spec.serialNumber=03"); len(got) > 0 {
			t.Errorf("got %v, want no record", got)
		}
	})
}

type denyRecords struct{ *admission.Handler }

func (denyRecords) Validate(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	if a.GetResource().Resource == "issuedcertificates" {
		return admission.NewForbidden(a, errors.New("no records today"))
	}
	return nil
}

func TestNoCertificateWithoutRecord(t *testing.T) {
	t.Parallel()
	s := start(t, &envtest.Environment{Options: func(o *options.Options) {
		require.NoError(t, o.Extend(options.Extension{AdmissionPlugins: []options.AdmissionPlugin{{Name: "DenyRecords", New: func(io.Reader) (admission.Interface, error) {
			return denyRecords{admission.NewHandler(admission.Create)}, nil
		}}}}))
	}})
	if err := s.storeExternally(t, externalCertificate(t, big.NewInt(1)), metav1.UpdateOptions{}); !apierrors.IsServiceUnavailable(err) ||
		!strings.Contains(err.Error(), "no records today") {
		t.Errorf("got %v, want 503 with the cause", err)
	}
	list, err := s.kube.CertificatesV1().CertificateSigningRequests().List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	if len(list.Items) != 1 || len(list.Items[0].Status.Certificate) > 0 {
		t.Errorf("got %v, want one CSR without a certificate", list.Items)
	}
}

func TestCleanup(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := start(t, &envtest.Environment{DataDir: dir, Args: []string{"--certificate-record-retention=0"}})
	kept := s.issue(t, loginSigner, "kept")
	s.mustRevoke(t, kept)
	// Simulate a server that was killed after storing the revocation, but before updating the IssuedCertificate.
	record := s.records(t, "")[0]
	record.Status = pkiv1alpha1.IssuedCertificateStatus{}
	_, err := s.pki.IssuedCertificates().UpdateStatus(t.Context(), &record, metav1.UpdateOptions{})
	require.NoError(t, err)

	// On a busy machine, the certificate can expire before it is revoked. In that case, retry with a longer lifetime.
	for lifetime := 2 * time.Second; ; lifetime *= 2 {
		brief := issueOffline(t, dir, "brief", lifetime)
		require.NoError(t, s.storeExternally(t, brief.certPEM, metav1.UpdateOptions{}))
		if _, err := s.revoke(t, pkiv1alpha1.CertificateRevocationSpec{Certificate: string(brief.certPEM)}); !apierrors.IsInvalid(err) || lifetime > ts.Timeout {
			require.NoError(t, err)
			break
		}
	}

	require.Eventually(t, func() error {
		revocations, err := s.pki.CertificateRevocations().List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		var got []string
		for _, record := range s.records(t, "") {
			got = append(got, "record "+record.Spec.Subject+" "+string(record.State(time.Now())))
		}
		for _, revocation := range revocations.Items {
			got = append(got, "revocation "+revocation.Status.Subject)
		}
		return ts.DiffError([]string{"record CN=kept Revoked", "revocation CN=kept"}, got)
	})
}
