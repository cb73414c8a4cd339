// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/mldsa"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"strings"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// unsupportedRequests returns DER requests by the name of their key type.
func unsupportedRequests(t *testing.T) map[string][]byte {
	t.Helper()
	requests := map[string][]byte{}
	for _, parameters := range []mldsa.Parameters{mldsa.MLDSA44(), mldsa.MLDSA65(), mldsa.MLDSA87()} {
		key, err := mldsa.GenerateKey(parameters)
		require.NoError(t, err)
		requests[parameters.String()], err = x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key)
		require.NoError(t, err)
	}
	_, key, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	known, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key)
	require.NoError(t, err)
	// Go does not know Ed448, whose OID follows that of Ed25519.
	requests["1.3.101.113"] = bytes.ReplaceAll(known, []byte{6, 3, 43, 101, 112}, []byte{6, 3, 43, 101, 113})
	return requests
}

func TestUnsupportedKeysAreNamed(t *testing.T) {
	t.Parallel()
	signer := newSigners(t, asUpstream, signing.Options{Own: ownCA(t)}).Find(legacyUnknown)
	podSigner := newPodSigner(t, "{name: pods}", "", signing.Options{Dir: t.TempDir()})
	for name, der := range unsupportedRequests(t) {
		csr := request{signerName: legacyUnknown}.csr(t)
		csr.Spec.Request = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der})
		_, err := signer.Sign(csr)
		if refusal, ok := errors.AsType[*signing.Refusal](err); !ok || !strings.Contains(refusal.Message, name) {
			t.Errorf("a CSR: got %v, want a refusal that names %s", err, name)
		}

		pod := podRequest(t)
		pod.Spec.StubPKCS10Request = der
		_, err = podSigner.Issue(pod)
		refusal, ok := errors.AsType[*signing.Refusal](err)
		if !ok || refusal.Reason != certificatesv1.PodCertificateRequestConditionUnsupportedKeyType || !strings.Contains(refusal.Message, name) {
			t.Errorf("a pod: got %#v, want UnsupportedKeyType with %s", err, name)
		}

		if _, err := userfile.CertificateRequest(der); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("a file: got %v, want an error that names %s", err, name)
		}
	}
}
