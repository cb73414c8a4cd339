// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package delegatedauth

import (
	"context"
	"crypto/x509"
	"fmt"

	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/util/cert"
)

// TrustedCAs returns a function that lists the CAs with which the cluster authenticates clients and front proxies. The list
// always includes the CAs read at startup, because clientCAProvider loads its CAs asynchronously.
func (c Config) TrustedCAs(ctx context.Context, clientCAProvider dynamiccertificates.CAContentProvider) (func() []*x509.Certificate, error) {
	client, err := kubernetes.NewForConfig(c.ClientConfig)
	if err != nil {
		return nil, fmt.Errorf("--kubeconfig: %w", err)
	}
	published, err := c.readConfigMap(ctx, client)
	if err != nil {
		return nil, err
	}
	var initial []*x509.Certificate
	for _, key := range []string{clientCAKey, proxyCAKey} {
		if published[key] == "" {
			continue
		}
		cas, err := cert.ParseCertsPEM([]byte(published[key]))
		if err != nil {
			return nil, fmt.Errorf("parsing %s of the ConfigMap %s: %w", key, authenticationConfigMap, err)
		}
		initial = append(initial, cas...)
	}
	return func() []*x509.Certificate {
		// Ignore the error: the provider validates the bundle, so parsing fails only if no bundle is loaded yet.
		cas, _ := cert.ParseCertsPEM(clientCAProvider.CurrentCABundleContent())
		return append(cas, initial...)
	}, nil
}
