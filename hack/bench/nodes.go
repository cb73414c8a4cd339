// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
)

// nodeRequest is one node's request for a client certificate. The benchmark uses node CSRs because kube-controller-manager
// approves no other CSRs automatically.
type nodeRequest struct {
	// The name field has the same length for all nodes.
	name, commonName string
	key              *ecdsa.PublicKey
	// The request field holds a PEM-encoded PKCS #10 request.
	request []byte
}

// nodeRequests caches keys and CSRs, so that all servers get the same requests. The zero value is ready to use.
type nodeRequests struct{ created []nodeRequest }

// get returns n node requests, starting at the given index. Each node has its own P-256 key.
func (a *nodeRequests) get(first, n int) ([]nodeRequest, error) {
	for len(a.created) < first+n {
		key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		if err != nil {
			return nil, err
		}
		name := fmt.Sprintf("node-%07d", len(a.created))
		node := nodeRequest{name: name, commonName: "system:node:" + name, key: &key.PublicKey}
		der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: node.subject()}, key)
		if err != nil {
			return nil, err
		}
		node.request = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der})
		a.created = append(a.created, node)
	}
	return a.created[first : first+n], nil
}

func (a nodeRequest) subject() pkix.Name {
	return pkix.Name{CommonName: a.commonName, Organization: []string{"system:nodes"}}
}

// check returns an error unless chain starts with a certificate for the node's name and key.
func (a nodeRequest) check(chain []byte) error {
	block, _ := pem.Decode(chain)
	if block == nil {
		return errors.New("the certificate is not PEM")
	}
	certificate, err := x509.ParseCertificate(block.Bytes)
	switch {
	case err != nil:
		return err
	case !a.key.Equal(certificate.PublicKey):
		return errors.New("the certificate has another key")
	case certificate.Subject.CommonName != a.commonName:
		return fmt.Errorf("the certificate has the common name %q", certificate.Subject.CommonName)
	}
	return nil
}
