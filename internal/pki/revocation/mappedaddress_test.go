// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/json"
	"math/big"
	"net/netip"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// issueMapped returns a certificate of the client CA that v0.9.0 has accepted, and that crypto/x509 no longer parses.
func (r *replica) issueMapped(key crypto.Signer) *x509.Certificate {
	names, err := asn1.Marshal([]asn1.RawValue{{Class: asn1.ClassContextSpecific, Tag: 7, Bytes: netip.MustParseAddr("::ffff:10.0.0.1").AsSlice()}})
	require.NoError(r, err)
	leaf := &x509.Certificate{
		SerialNumber: big.NewInt(0x7abcdef012345678), Subject: pkix.Name{CommonName: "ann"}, NotAfter: time.Now().Add(24 * time.Hour),
		ExtraExtensions: []pkix.Extension{{Id: asn1.ObjectIdentifier{2, 5, 29, 17}, Value: names}},
	}
	leaf.Raw, err = x509.CreateCertificate(rand.Reader, leaf, r.client.Certificate(), key.Public(), r.client.Signer)
	require.NoError(r, err)
	leaf.RawIssuer = r.client.Certificate().RawSubject
	return leaf
}

func TestStoredRevocationWithMappedAddressBlocksItsKey(t *testing.T) {
	withReplica(t, func(r *replica) {
		key := r.newKey()
		mapped := r.issueMapped(key)
		revocation := pkiv1alpha1.CertificateRevocation{
			APIVersion: pkiv1alpha1.GroupVersion.String(), Kind: "CertificateRevocation", Name: serialOf(mapped) + "." + r.client.ID(),
			Spec:   specOf(mapped, keyCompromise),
			Status: pkiv1alpha1.CertificateRevocationStatus{SerialNumber: serialOf(mapped), Issuers: [][]byte{mapped.RawIssuer}},
		}
		stored, err := json.Marshal(revocation)
		require.NoError(r, err)
		r.etcd.put(keyPrefix+revocation.Name, stored)
		require.NoError(r, r.Mirror.Confirm(r.Context()))

		r.wantRevoked(true, r.issue(r.client, key, ""))
		r.wantRevoked(false, r.issue(r.client, r.newKey(), ""))
		r.wantError(r.Mirror.CheckKey(r.Context(), r.issue(r.web, key, "")), "revoked for keyCompromise")
	})
}

func TestRecordWithMappedAddressCanBeRevoked(t *testing.T) {
	for name, target := range map[string]func(mapped, sameKey *x509.Certificate) spec{
		"by serial number": func(mapped, _ *x509.Certificate) spec {
			return spec{SerialNumber: serialOf(mapped), Reason: keyCompromise}
		},
		"by an exported revocation": func(mapped, _ *x509.Certificate) spec { return specOf(mapped, keyCompromise) },
		"by its key":                func(_, sameKey *x509.Certificate) spec { return specOf(sameKey, keyCompromise) },
	} {
		t.Run(name, func(t *testing.T) {
			withReplica(t, func(r *replica) {
				key := r.newKey()
				mapped, sameKey := r.issueMapped(key), r.issue(r.web, key, webSigner)
				r.store(&pkiv1alpha1.IssuedCertificate{
					Name: serialOf(mapped),
					Spec: pkiv1alpha1.IssuedCertificateSpec{SerialNumber: serialOf(mapped), Certificate: mapped.Raw, NotAfter: metav1.NewTime(mapped.NotAfter)},
				})
				require.NoError(r, r.revoke(target(mapped, sameKey)))
				r.wantRevoked(true, mapped, sameKey)
			})
		})
	}
}
