// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"crypto/x509"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// Result describes the files after a request or a renewal. It is the JSON output of those commands.
type Result struct {
	// Issued is false if the certificate was not due for renewal.
	Issued bool `json:"issued"`
	// CAUpdated reports whether CAFile was written.
	CAUpdated bool `json:"caUpdated"`
	// CSR is the name of the CSR. It is empty if the certificate was issued without one.
	CSR string `json:"csr,omitempty"`
	// SelfRenewal is true if the certificate is known to renew itself.
	SelfRenewal bool `json:"selfRenewal,omitempty"`

	SignerName   string    `json:"signerName"`
	SerialNumber string    `json:"serialNumber"`
	NotAfter     time.Time `json:"notAfter"`
	RenewAfter   time.Time `json:"renewAfter"`

	KeyFile         string `json:"keyFile,omitempty"`
	CertificateFile string `json:"certificateFile"`
	CAFile          string `json:"caFile,omitempty"`

	ExtraFiles []ExtraFile `json:"extraFiles,omitempty"`

	// untrusted is set if a renewed certificate cannot be verified with its signer's root certificates.
	untrusted bool
}

func (r *Result) describe(files certfiles.Set, key KeySource, certificate *x509.Certificate, renewBefore time.Duration) {
	r.SerialNumber, r.NotAfter, r.RenewAfter = certs.Serial(certificate.SerialNumber), certificate.NotAfter, dueAt(certificate, renewBefore)
	r.KeyFile, r.CertificateFile = key.installedKeyPath(files), files.Certificate()
	if datadir.Exists(files.Roots()) {
		r.CAFile = files.Roots()
	}
}
