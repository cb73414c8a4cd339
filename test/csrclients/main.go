// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command csrclients requests certificates from a cluster's certificates.k8s.io API as existing clients do, with only client-go.
// The end-to-end tests run it. It is in this module so that it shares the build cache, and their module needs no dependencies.
package main

import (
	"context"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"log"
	"os"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/cert"
)

const (
	usage   = "usage: csrclients manager|self-approver KUBECONFIG SIGNER ROOTS_FILE"
	timeout = 5 * time.Minute
)

// requester has what both clients need.
type requester struct {
	client kubernetes.Interface
	signer string
	roots  *x509.CertPool
}

func main() {
	clients := map[string]func(requester, context.Context) error{"manager": requester.runManager, "self-approver": requester.runSelfApprover}
	if len(os.Args) != 5 || clients[os.Args[1]] == nil || os.Args[2] == "" {
		log.Fatal(usage)
	}
	r, err := newRequester(os.Args[2], os.Args[3], os.Args[4])
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout) //nolint:forbidigo // main creates the root context
	err = clients[os.Args[1]](r, ctx)
	cancel()
	if err != nil {
		log.Fatal(err)
	}
}

func newRequester(kubeconfig, signer, rootsFile string) (requester, error) {
	roots, err := cert.NewPool(rootsFile)
	if err != nil {
		return requester{}, err
	}
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return requester{}, err
	}
	config.QPS = -1
	client, err := kubernetes.NewForConfig(config)
	return requester{client: client, signer: signer, roots: roots}, err
}

func usages() []certificatesv1.KeyUsage {
	return []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageKeyEncipherment, certificatesv1.UsageServerAuth}
}

func template(dnsName string) *x509.CertificateRequest {
	return &x509.CertificateRequest{Subject: pkix.Name{CommonName: dnsName}, DNSNames: []string{dnsName}}
}

func (r requester) verify(leaf *x509.Certificate, dnsName string) error {
	if _, err := leaf.Verify(x509.VerifyOptions{Roots: r.roots, DNSName: dnsName}); err != nil {
		return fmt.Errorf("verifying the certificate for %s: %w", dnsName, err)
	}
	return nil
}
