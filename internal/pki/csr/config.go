// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	certificatesv1 "k8s.io/api/certificates/v1"
	certificatesclient "k8s.io/client-go/kubernetes/typed/certificates/v1"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

// Config holds the dependencies that the CSR controllers share. All fields but Native are required, except that the cleaner
// does not need the Events field.
type Config struct {
	// Requests is the client for reading, updating and deleting CSRs.
	Requests certificatesclient.CertificateSigningRequestInterface
	// Informer caches the CSRs. The caller starts it.
	Informer cache.SharedInformer
	// Signers returns the signers of the current configuration.
	Signers func() *signing.Signers
	// The Changed channel receives a value whenever the signers configuration changes. Each controller needs its own channel.
	Changed <-chan struct{}
	// Events and Metrics report what happens to CSRs.
	Events  *Events
	Metrics *Metrics
	// Native is true if the CSRs belong to the host cluster. The approver and the signer then ignore all CSRs except those of
	// signers with nativeRequests. The cleaner does not support it.
	Native bool
}

// Queue returns a controller's queue for the CSRs that are in the given state. The caller sets Handle and Workers.
func (c Config) Queue(controller string, state State) Queue {
	if c.Native {
		controller = "native-" + controller
	}
	concerns := func(csr *certificatesv1.CertificateSigningRequest) bool {
		current, _ := StateOf(csr)
		return current == state && (!c.Native || c.Signers().FindNative(csr.Spec.SignerName) != nil)
	}
	return Queue{Name: controller, Informer: c.Informer, Again: c.Changed, Concerns: concerns, restore: c.restore}
}
