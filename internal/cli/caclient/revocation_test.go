// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net/http"
	"path"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func fakeGroup(t *testing.T, handler http.HandlerFunc) *Group {
	client, err := New(t.Context(), fakeServer(t, "certificates.k8s.io pki.pinnace.dev", handler), "", t.Logf)
	require.NoError(t, err)
	return client.groups[0]
}

func TestRevokeReportsTheCause(t *testing.T) {
	t.Parallel()
	spec := field.NewPath("spec")
	for want, cause := range map[string]*field.Error{
		"cannot revoke 0abc: no record has this serial number": field.Invalid(spec.Child("serialNumber"), "0abc", "no record has this serial number"),
		"cannot revoke 0abc: the certificate already expired":  field.Invalid(spec.Child("serialNumber"), field.OmitValueType{}, "the certificate already expired"),
		`cannot revoke 0abc: CA "web" not found`:               field.NotFound(spec.Child("authority"), "web"),
	} {
		group := fakeGroup(t, func(w http.ResponseWriter, _ *http.Request) {
			status := apierrors.NewInvalid(schema.GroupKind{Kind: "CertificateRevocation"}, "", field.ErrorList{cause}).Status()
			status.APIVersion, status.Kind = "v1", "Status"
			w.WriteHeader(int(status.Code))
			_ = json.NewEncoder(w).Encode(status)
		})
		if _, _, err := Revoke(t.Context(), group.pki, pkiv1alpha1.CertificateRevocationSpec{SerialNumber: "0abc", Authority: "web"}); fmt.Sprint(err) != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestUnknownSerialHasAType(t *testing.T) {
	t.Parallel()
	for cause, want := range map[metav1.CauseType]bool{pkiv1alpha1.CauseNoRecord: true, metav1.CauseTypeFieldValueInvalid: false} {
		err := explainInvalid(pkiv1alpha1.CertificateRevocationSpec{SerialNumber: "0ada"}, metav1.StatusCause{Type: cause})
		if got := errors.As(err, new(UnknownSerialError)); got != want {
			t.Errorf("%s: is an UnknownSerialError: %t, want %t", cause, got, want)
		}
	}
}

// A user who cannot read CertificateRevocations or IssuedCertificates must still detect a revocation, by using the CRL.
func TestCheckRevocationWithCRL(t *testing.T) {
	t.Parallel()
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	ca, err := certs.NewRoot(certs.DefaultRoot("web-ca", time.Now(), 0), key)
	require.NoError(t, err)
	leaf, err := ca.Sign(&x509.Certificate{SerialNumber: big.NewInt(7)}, key.Public())
	require.NoError(t, err)
	var authority pkiv1alpha1.CertificateAuthority
	authority.Name, authority.Status.Keys = "web", []pkiv1alpha1.AuthorityKey{{Root: string(userfile.EncodeCertificates(ca.Root()))}}

	for name, test := range map[string]struct {
		code   int
		listed int64
		want   string
	}{
		"not listed":           {http.StatusOK, 8, "<nil>"},
		"listed":               {http.StatusOK, 7, "certificate 07 was revoked"},
		"CRL is unavailable":   {http.StatusServiceUnavailable, 8, "cannot check whether the certificate is revoked"},
		"CA may not sign CRLs": {http.StatusBadRequest, 8, ErrRevocationUnknown.Error()},
	} {
		crl, err := x509.CreateRevocationList(rand.Reader, &x509.RevocationList{
			Number: big.NewInt(1), RevokedCertificateEntries: []x509.RevocationListEntry{{SerialNumber: big.NewInt(test.listed), RevocationTime: time.Now()}},
		}, ca.Root(), key)
		require.NoError(t, err)
		group := fakeGroup(t, func(w http.ResponseWriter, r *http.Request) {
			switch path.Base(r.URL.Path) {
			case "certificateauthorities":
				_ = json.NewEncoder(w).Encode(pkiv1alpha1.CertificateAuthorityList{Items: []pkiv1alpha1.CertificateAuthority{authority}})
			case "crl":
				w.Header().Set("Content-Type", "application/x-pem-file")
				w.WriteHeader(test.code)
				_ = pem.Encode(w, &pem.Block{Type: "X509 CRL", Bytes: crl})
			default:
				w.WriteHeader(http.StatusForbidden)
			}
		})
		if got := fmt.Sprint(group.CheckRevocation(t.Context(), []*x509.Certificate{leaf}, ca.Chain)); !strings.HasPrefix(got, test.want) {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}
