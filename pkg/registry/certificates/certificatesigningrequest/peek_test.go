// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest

import (
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"slices"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// A request that showed other names in a table than to the signer would mislead its approver.
func TestPeekRequestAgreesWithTheSigner(t *testing.T) {
	t.Parallel()
	der, err := x509.CreateCertificateRequest(nil, &x509.CertificateRequest{
		Subject: pkix.Name{CommonName: "a"}, DNSNames: []string{"b", "c"}, ExtraExtensions: []pkix.Extension{{Id: []int{1, 2, 3}, Critical: true, Value: []byte{5, 0}}},
	}, ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	require.NoError(t, err)
	for i := range len(der) - ed25519.SignatureSize {
		for value := range 256 {
			changed := slices.Clone(der)
			changed[i] = byte(value)
			request := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: changed})
			want, err := certificates.ParseRequest(request)
			if err != nil {
				continue
			}
			subject, extensions, ok := peekRequest(request)
			if !ok || !bytes.Equal(subject, want.RawSubject) || !slices.EqualFunc(extensions, want.Extensions, func(a, b pkix.Extension) bool {
				return a.Id.Equal(b.Id) && bytes.Equal(a.Value, b.Value)
			}) {
				t.Fatalf("byte %d is %#x: got %x, %v, %t; want %x, %v", i, value, subject, extensions, ok, want.RawSubject, want.Extensions)
			}
		}
	}
}
