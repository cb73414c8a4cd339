// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/util/certificate"
)

// agingStore reports the first certificate as having used most of its lifetime, so that the manager's own deadline starts a renewal.
// Even with the shortest lifetime that Kubernetes allows, that would otherwise take up to nine minutes.
type agingStore struct {
	certificate.Store

	first chan *tls.Certificate
	aged  bool
}

func (s *agingStore) Update(certPEM, keyPEM []byte) (*tls.Certificate, error) {
	stored, err := s.Store.Update(certPEM, keyPEM)
	if err != nil || s.aged {
		return stored, err
	}
	s.aged = true
	s.first <- stored
	aged, leaf := *stored, *stored.Leaf
	leaf.NotBefore = leaf.NotBefore.Add(-24 * time.Hour)
	aged.Leaf = &leaf
	return &aged, nil
}

// runManager runs client-go's certificate.Manager until it has obtained and then renewed a certificate.
func (r requester) runManager(ctx context.Context) error {
	const dnsName = "manager.clients.svc"
	dir, err := os.MkdirTemp("", "csrclients")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	files, err := certificate.NewFileStore("server", dir, dir, "", "")
	if err != nil {
		return err
	}
	store, lifetime := &agingStore{Store: files, first: make(chan *tls.Certificate, 1)}, 10*time.Minute
	manager, err := certificate.NewManager(&certificate.Config{
		ClientsetFn: func(*tls.Certificate) (kubernetes.Interface, error) { return r.client, nil },
		Template:    template(dnsName), SignerName: r.signer, Usages: usages(), RequestedCertificateLifetime: &lifetime, CertificateStore: store,
	})
	if err != nil {
		return err
	}
	manager.Start()
	defer manager.Stop()

	var first, renewed *tls.Certificate
	select {
	case first = <-store.first:
	case <-ctx.Done():
		return fmt.Errorf("waiting for the first certificate: %w", ctx.Err())
	}
	err = wait.PollUntilContextCancel(ctx, 100*time.Millisecond, true, func(context.Context) (bool, error) {
		renewed = manager.Current()
		return renewed != nil && !bytes.Equal(renewed.Leaf.RawSubjectPublicKeyInfo, first.Leaf.RawSubjectPublicKeyInfo), nil
	})
	if err != nil {
		return fmt.Errorf("waiting for the renewal: %w", err)
	}
	if err := errors.Join(r.verify(first.Leaf, dnsName), r.verify(renewed.Leaf, dnsName)); err != nil {
		return err
	}
	if remaining := time.Until(renewed.Leaf.NotAfter); remaining > lifetime+time.Minute {
		return fmt.Errorf("the certificate expires in %s, but the manager asked for %s", remaining, lifetime)
	}
	fmt.Println("issued and renewed")
	return nil
}
