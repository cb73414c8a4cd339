// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"context"
	"crypto/ed25519"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"log"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

// This example loads a signer with one CEL rule, and asks it to sign a CSR that passes the rule and one that does not.
func Example() {
	config, err := signers.Read([]byte(`
apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
signers:
- signerName: example.com/clients
  authority: pinnace
  rules:
  - name: own-name
    expression: csr.subject.commonName == request.username
    message: the common name must be your user name
`))
	if err != nil {
		log.Fatal(err)
	}
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "example-ca", NotBefore: time.Now(), NotAfter: time.Now().AddDate(1, 0, 0)})
	if err != nil {
		log.Fatal(err)
	}
	all, err := signing.New(context.Background(), config, signing.Options{Own: ca})
	if err != nil {
		log.Fatal(err)
	}

	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		log.Fatal(err)
	}
	request, err := cert.MakeCSR(key, &pkix.Name{CommonName: "alice"}, nil, nil)
	if err != nil {
		log.Fatal(err)
	}
	for _, user := range []string{"alice", "bob"} {
		csr := &certificatesv1.CertificateSigningRequest{Spec: certificatesv1.CertificateSigningRequestSpec{
			SignerName: "example.com/clients", Request: request, Username: user,
			Usages: []certificatesv1.KeyUsage{certificatesv1.UsageClientAuth},
		}}
		result, err := all.Find(csr.Spec.SignerName).Issue(csr)
		if refusal, ok := errors.AsType[*signing.Refusal](err); ok {
			fmt.Printf("%s: refused by %s\n", user, refusal.Message)
			continue
		} else if err != nil {
			log.Fatal(err) // a temporary error, which a controller would retry
		}
		chain, err := cert.ParseCertsPEM(result.Chain)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("%s: %s issued by %s\n", user, chain[0].Subject, chain[0].Issuer)
	}
	// Output:
	// alice: CN=alice issued by CN=example-ca
	// bob: refused by rule "own-name": the common name must be your user name
}
