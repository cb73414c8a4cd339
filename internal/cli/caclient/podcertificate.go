// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"regexp"
	"time"

	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
)

var podIDSyntax = regexp.MustCompile(`^spiffe://[^/]+/ns/([a-z0-9-]+)/sa/([a-z0-9.-]+)$`)

// PodCertificate describes a certificate from a pod signer, which does not name its pod.
type PodCertificate struct {
	Namespace, ServiceAccount string
	NotAfter                  time.Time
}

// AsPodCertificate describes the first certificate of a PEM chain if it has a pod's names, and no record that the user can
// read. Otherwise it returns nil.
func AsPodCertificate(ctx context.Context, pki pkiclient.Interface, chain string) *PodCertificate {
	certificate := leafOf(chain)
	if certificate == nil || len(certificate.Subject.Names) > 0 || len(certificate.URIs) != 1 {
		return nil
	}
	id := podIDSyntax.FindStringSubmatch(certificate.URIs[0].String())
	if id == nil {
		return nil
	}
	// Revoking needs no permission to read records, so an error must not stop it.
	if record, _ := (certrecords.Client{API: pki.IssuedCertificates()}).Find(ctx, certificate); record != nil {
		return nil
	}
	return &PodCertificate{Namespace: id[1], ServiceAccount: id[2], NotAfter: certificate.NotAfter}
}
