// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certlint

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"math/big"
	"slices"
	"testing"
	"time"

	zx509 "github.com/zmap/zcrypto/x509"
	"github.com/zmap/zlint/v3"
	"github.com/zmap/zlint/v3/lint"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/certs"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/keyprogram"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/offlineroot"
)

// The root copies the extensions of the CSR, so the intermediate shows what Pinnace requests.
func TestIntermediateInADevice(t *testing.T) {
	now, root, device := time.Now(), offlineroot.New(t, "Offline Root"), offlineroot.NewDevice(t, "key")
	generated := must(certs.NewRoot(certs.DefaultRoot("corp-ca", now, 1), must(certs.GenerateKey())))
	authority := cacontroller.Authority{Name: "corp", Ring: must(keyring.New(generated.Chain, generated.Signer))}
	external := must(keyprogram.New(device.Dir).Open(t.Context(), offlineroot.Program, "key"))
	authority.Ring = must(authority.Requested(cacontroller.CSROptions{External: external}))
	issued := root.Sign(encodePEM("CERTIFICATE REQUEST", authority.Ring.Request.CSR), 30, "subjectKeyIdentifier=hash")
	ring, id, err := authority.Imported(must(cert.ParseCertsPEM(slices.Concat(issued, root.PEM()))), nil, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	key, _ := ring.Key(id)

	config := signers.Default()
	config.Authorities, config.Signers = []signers.Authority{{Name: "corp"}}, []signers.Signer{{SignerName: "example.com/web", Authority: "corp"}}
	all := must(signing.New(t.Context(), config, signing.Options{Given: map[string]signing.CA{"corp": {Chain: key.Chain, Key: key.Signer}}}))
	result := must(all.Find("example.com/web").Issue(&certificatesv1.CertificateSigningRequest{Spec: certificatesv1.CertificateSigningRequestSpec{
		SignerName: "example.com/web", Usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageServerAuth},
		Request: must(cert.MakeCSR(must(certs.GenerateKey()), &pkix.Name{}, []string{"web.example.com"}, nil)),
	}}))
	chain := must(cert.ParseCertsPEM(result.Chain))
	checkGo(t, key.Root(), chain)
	for _, certificate := range append(chain, key.Root()) {
		checkZlint(t, certificate)
	}
	entries := []x509.RevocationListEntry{{SerialNumber: big.NewInt(1), RevocationTime: now}}
	crl := must(zx509.ParseRevocationList(must(key.SignCRL(entries, 1, now, now.AddDate(0, 0, 1)))))
	checkLints(t, zlint.LintRevocationListEx(crl, lint.GlobalRegistry()), lint.Warn, 5)
}
