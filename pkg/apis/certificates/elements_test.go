// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

func TestElementLimit(t *testing.T) {
	t.Parallel()
	request := func(template x509.CertificateRequest) []byte {
		der, err := x509.CreateCertificateRequest(rand.Reader, &template, ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
		require.NoError(t, err)
		return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der})
	}
	names := func(count int) []string { return slices.Repeat([]string{"a.example"}, count) }
	tooMany := request(x509.CertificateRequest{DNSNames: names(50_001)})
	for name, tt := range map[string]struct {
		request []byte
		want    error
	}{
		"many names":     {request(x509.CertificateRequest{DNSNames: names(49_000)}), nil},
		"too many names": {tooMany, certificates.ErrTooManyElements},
		"a long subject": {request(x509.CertificateRequest{Subject: pkix.Name{Organization: names(20_000)}}), certificates.ErrTooManyElements},
		"a long extension": {request(x509.CertificateRequest{
			ExtraExtensions: []pkix.Extension{{Id: asn1.ObjectIdentifier{1, 2, 3}, Value: make([]byte, 200_000)}},
		}), nil},
	} {
		if _, err := certificates.ParseRequest(tt.request); !errors.Is(err, tt.want) {
			t.Errorf("%s: got %v, want %v", name, err, tt.want)
		}
	}

	validation := certificates.NewValidation()
	stored, denied := gen.CSR("a", gen.WithRequest(tooMany)), gen.CSR("a", gen.WithRequest(tooMany), gen.Denied())
	stored.ResourceVersion, denied.ResourceVersion = "1", "1"
	require.NoError(t, validation.ApprovalUpdate(denied, stored).ToAggregate())
	if errs := validation.Create(stored); len(errs) != 1 || errs[0].Detail != certificates.ErrTooManyElements.Error() {
		t.Errorf("got %d errors for a new CSR, want the one about its elements", len(errs))
	}
	chain := gen.CSR("a", gen.WithCertificate(bytes.Repeat(gen.RobotCertificate(), 3000)))
	if errs := validation.Create(chain); len(errs) != 1 || !strings.Contains(errs[0].Detail, "ASN.1 elements") {
		t.Errorf("got %v for a long chain, want the error about its elements", errs)
	}
}
