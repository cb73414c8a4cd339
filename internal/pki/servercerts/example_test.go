// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts_test

import (
	"fmt"
	"log"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

func ExampleKeyPair_IssueClient() {
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "example-ca", NotBefore: time.Now(), NotAfter: time.Now().Add(24 * time.Hour)})
	if err != nil {
		log.Fatal(err)
	}
	client, err := ca.IssueClient("alice", []string{"developers"}, time.Hour)
	if err != nil {
		log.Fatal(err)
	}
	// client.CertPEM and client.KeyPEM can go into a kubeconfig.
	fmt.Println(client.Certificate.Subject, "issued by", client.Certificate.Issuer)
	// Output: CN=alice,O=developers issued by CN=example-ca
}
