// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificaterequests

import (
	certificatesclient "k8s.io/client-go/kubernetes/typed/certificates/v1"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/pkg/pki/signing"
)

// Config holds the dependencies that the CSR controllers share. All fields are required, except that the cleaner does not need
// the Events field.
type Config struct {
	// Requests is the client for updating and deleting CSRs.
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
}
