// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"fmt"
	"slices"
)

// These field selectors look up IssuedCertificates in the server's index. Only a list supports them.
const (
	// DNSNameField matches any DNS name of a certificate, ignoring case.
	DNSNameField = "dnsName"
	// CommonNameField matches the whole common name.
	CommonNameField = "commonName"
)

// IssuedCertificateLabel accepts the selectable fields of an IssuedCertificate, and those of the index.
func IssuedCertificateLabel(label, value string) (string, string, error) {
	if slices.Contains(append(issuedCertificateResource().SelectableFields, "metadata.name", DNSNameField, CommonNameField), label) {
		return label, value, nil
	}
	return "", "", fmt.Errorf("field label not supported: %s", label)
}
