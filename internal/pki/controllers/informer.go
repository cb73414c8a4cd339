// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/informers"
	certificatesinformers "k8s.io/client-go/informers/certificates/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
)

// privateInformer returns a CSR informer that the factory starts but does not share. The controllers cache only a summary of most
// CSRs, whereas other users of the factory expect whole ones.
func privateInformer(factory informers.SharedInformerFactory) cache.SharedIndexInformer {
	// The factory has one informer for each Go type.
	type csrSummary struct {
		certificatesv1.CertificateSigningRequest
	}
	return factory.InformerFor(&csrSummary{}, func(client kubernetes.Interface, resync time.Duration) cache.SharedIndexInformer {
		return certificatesinformers.NewCertificateSigningRequestInformer(client, resync, cache.Indexers{})
	})
}
