// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"crypto/sha1"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/generated/clientset/fake"
)

func newCA(t *testing.T) certs.CA {
	t.Helper()
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	ca, err := certs.NewRoot(certs.DefaultRoot("ca", time.Now(), 0), key)
	require.NoError(t, err)
	return ca
}

func newClient() (Client, *fake.Clientset) {
	clientset := fake.NewSimpleClientset()
	return Client{API: clientset.PKIV1alpha1().IssuedCertificates()}, clientset
}

// issue signs a certificate with ca and creates its record. The certificate has the same public key as keyOf.
func issue(t *testing.T, c Client, ca, keyOf certs.CA, serial int64, lifetime time.Duration) *x509.Certificate {
	t.Helper()
	certificate, err := ca.Sign(&x509.Certificate{
		SerialNumber: big.NewInt(serial), Subject: pkix.Name{CommonName: "ann"}, DNSNames: []string{"a.example"}, NotAfter: time.Now().Add(lifetime),
	}, keyOf.Signer.Public())
	require.NoError(t, err)
	require.NoError(t, c.create(t.Context(), certificate, newRecord(certificate, &certificatesv1.CertificateSigningRequest{}, "signer")))
	return certificate
}

func TestNewRecord(t *testing.T) {
	c, _ := newClient()
	ca := newCA(t)
	certificate := issue(t, c, ca, ca, 0xabc, time.Hour)
	certificate.NotAfter = time.Date(10000, time.January, 1, 0, 0, 0, 0, time.UTC)
	certificate.NotBefore = time.Time{}.Add(-time.Hour)
	csr := &certificatesv1.CertificateSigningRequest{
		Name: "web", UID: "1",
		Spec: certificatesv1.CertificateSigningRequestSpec{SignerName: "example.com/web", Username: "a" + strings.Repeat("é", maxTextBytes)},
	}
	if diff := cmp.Diff(pkiv1alpha1.IssuedCertificateSpec{
		SerialNumber: "0abc", Subject: "CN=ann", Issuer: "CN=ca", SubjectAltNames: []string{"DNS:a.example"}, Certificate: certificate.Raw,
		NotAfter: metav1.NewTime(certificate.NotAfter.Add(-time.Second)), SignerName: "example.com/web", IssuedBy: "signer",
		Requester: "a" + strings.Repeat("é", maxTextBytes/2-1), Request: pkiv1alpha1.RequestReference{Name: "web", UID: "1"},
	}, newRecord(certificate, csr, "signer").Spec); diff != "" {
		t.Errorf("record (-want +got):\n%s", diff)
	}
}

func TestSerialNumberCollision(t *testing.T) {
	const serial = 0x1122334455667788
	c, _ := newClient()
	ca := newCA(t)
	for i, certificate := range []*x509.Certificate{issue(t, c, ca, ca, serial, time.Hour), issue(t, c, newCA(t), ca, serial, time.Hour)} {
		require.NoError(t, c.create(t.Context(), certificate, newRecord(certificate, &certificatesv1.CertificateSigningRequest{}, "second signer")))
		record, err := c.Find(t.Context(), certificate)
		if err != nil || record.Name != certs.RecordNames(certificate)[i] || record.Spec.IssuedBy != "signer" {
			t.Errorf("certificate %d: got %v, %v; want the IssuedCertificate from the first create, named RecordNames()[%d]", i, record, err, i)
		}
	}
}

func TestSearches(t *testing.T) {
	ctx, ca, forger := t.Context(), newCA(t), newCA(t)
	c, _ := newClient()
	issue(t, c, ca, ca, 1, time.Hour)
	sameKey := issue(t, c, ca, ca, 2, 2*time.Hour)
	issue(t, c, ca, ca, 3, -time.Hour)
	issue(t, c, forger, forger, 4, 4*time.Hour) // forger has the same name as ca, but a different key
	revoked := issue(t, c, ca, forger, 5, 5*time.Hour)
	require.NoError(t, c.MarkRevoked(ctx, certs.RecordNames(revoked)[0], &pkiv1alpha1.CertificateRevocation{CreationTimestamp: metav1.Now()}))

	if last, err := LastUse(c.Scan(ctx, fields.Everything()), ca.Certificate(), nil); err != nil || !last.Equal(sameKey.NotAfter) {
		t.Errorf("LastUse = %s, %v; want %s", last, err, sameKey.NotAfter)
	}
	short, long := sha1.Sum(sameKey.Raw), sha256.Sum256(sameKey.Raw)
	for sum, want := range map[string]bool{string(short[:]): true, string(long[:]): true, "other": false} {
		record, err := c.FindFingerprint(ctx, certs.Serial(new(big.Int).SetBytes([]byte(sum))))
		if err != nil || (record != nil) != want || (want && record.Spec.SerialNumber != "02") {
			t.Errorf("FindFingerprint(%x) = %v, %v; want found = %t", sum, record, err, want)
		}
	}
}

func TestScanContinuesAfterCompaction(t *testing.T) {
	c, clientset := newClient()
	page := func(name, next string) *pkiv1alpha1.IssuedCertificateList {
		return &pkiv1alpha1.IssuedCertificateList{Continue: next, Items: []pkiv1alpha1.IssuedCertificate{{Name: name}}}
	}
	clientset.PrependReactor("list", "*", func(action clienttesting.Action) (bool, runtime.Object, error) {
		switch options := action.(clienttesting.ListActionImpl).ListOptions; {
		case options.FieldSelector != "spec.serialNumber=01":
			return true, nil, errors.New("unavailable")
		case options.Continue == "":
			return true, page("a", "compacted"), nil
		case options.Continue == "fresh":
			return true, page("b", ""), nil
		}
		expired := apierrors.NewResourceExpired("compacted")
		expired.ErrStatus.Continue = "fresh"
		return true, nil, expired
	})
	for serial, want := range map[string][]string{"01": {"a", "b"}, "02": {"unavailable"}} {
		var got []string
		for record, err := range c.Scan(t.Context(), fields.OneTermEqualSelector("spec.serialNumber", serial)) {
			if err != nil {
				got = append(got, err.Error())
			} else {
				got = append(got, record.Name)
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("serial number %s (-want +got):\n%s", serial, diff)
		}
	}
}

// serveRecords makes clientset list n records that expire at notAfter. It calls onList with the limit of each request.
func serveRecords(clientset *fake.Clientset, n int, notAfter time.Time, onList func(limit int64)) {
	clientset.PrependReactor("list", "issuedcertificates", func(action clienttesting.Action) (bool, runtime.Object, error) {
		options := action.(clienttesting.ListActionImpl).ListOptions
		onList(options.Limit)
		from, _ := strconv.Atoi(options.Continue) // 0 for the first page
		to := min(from+int(options.Limit), n)
		record := pkiv1alpha1.IssuedCertificate{Spec: pkiv1alpha1.IssuedCertificateSpec{NotAfter: metav1.NewTime(notAfter)}}
		page := &pkiv1alpha1.IssuedCertificateList{Items: slices.Repeat([]pkiv1alpha1.IssuedCertificate{record}, to-from)}
		if to < n {
			page.Continue = strconv.Itoa(to)
		}
		return true, page, nil
	})
}

func TestLongScanUsesLargerPages(t *testing.T) {
	const n = 100_000
	c, clientset := newClient()
	var limits []int64
	serveRecords(clientset, n, time.Now(), func(limit int64) { limits = append(limits, limit) })
	read := 0
	for _, err := range c.Scan(t.Context(), fields.Everything()) {
		require.NoError(t, err)
		read++
	}
	if read != n || len(limits) > 50 || limits[10] != 500 || slices.Max(limits) != 5000 {
		t.Errorf("read %d records with the limits %v; want %d in at most 50 pages, from 500 to 5000", read, limits, n)
	}
}
