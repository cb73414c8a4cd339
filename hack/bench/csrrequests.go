// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net/http"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
)

// createCSR is a client-go Create for a signer that no server runs, so the CSR stays pending.
func createCSR(o *object) (request, error) {
	body, err := o.encode(&certificatesv1.CertificateSigningRequest{
		Name: o.name,
		Spec: certificatesv1.CertificateSigningRequestSpec{
			SignerName: signer,
			Usages:     []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageClientAuth},
			Request:    o.node.request,
		},
	})
	return request{method: http.MethodPost, path: o.collection(), contentType: protobufType, accept: protobufType, body: body}, err
}

// approveCSR is an approver's call of UpdateApproval.
func approveCSR(o *object) (request, error) {
	var csr certificatesv1.CertificateSigningRequest
	return o.update(&csr, "/approval", "approver", func() error {
		csr.Status.Conditions = append(csr.Status.Conditions, certificatesv1.CertificateSigningRequestCondition{
			Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, Reason: "AutoApproved", Message: "The requester may have this certificate.",
		})
		return nil
	})
}

// storeCertificate is an external signer's call of UpdateStatus.
func storeCertificate(o *object) (request, error) {
	var csr certificatesv1.CertificateSigningRequest
	return o.update(&csr, "/status", "signer", func() (err error) {
		csr.Status.Certificate, err = o.side.ca.sign(o.node)
		return err
	})
}

// createNodeCSR is the kubelet's request, which the server's own controllers approve and sign.
func createNodeCSR(o *object) (request, error) { return o.side.issuer.encode(o.node) }

func awaitCertificate(ctx context.Context, c *client, o *object, create request) ([]byte, error) {
	chain, err := o.side.issuer.obtain(ctx, c, create)
	if err != nil {
		return nil, err
	}
	return nil, o.node.check(chain)
}

// externalCA is the CA of a signer that the servers know nothing about.
type externalCA struct {
	certificate *x509.Certificate
	key         *ecdsa.PrivateKey
}

func newExternalCA() (externalCA, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return externalCA{}, err
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: signer}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return externalCA{}, err
	}
	certificate, err := x509.ParseCertificate(der)
	return externalCA{certificate, key}, err
}

// sign returns a PEM certificate with a random serial number.
func (ca externalCA) sign(node nodeRequest) ([]byte, error) {
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		Subject: node.subject(), NotBefore: time.Now().Add(-5 * time.Minute), NotAfter: time.Now().Add(24 * time.Hour),
		BasicConstraintsValid: true, KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}, ca.certificate, node.key, ca.key)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), err
}
