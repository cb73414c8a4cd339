// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"bytes"
	"crypto/x509"
)

// Each of these is the tag, the length and the first bytes of an IPv4-mapped IPv6 address.
const (
	mappedPrefix     = "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\xff\xff"
	mappedName       = "\x87\x10" + mappedPrefix
	mappedConstraint = "\x87\x20" + mappedPrefix
)

// HasMappedName reports whether der has the encoding of a SAN with an IPv4-mapped IPv6 address. crypto/x509 refuses such a
// name, but has no error type for it.
func HasMappedName(der []byte) bool { return bytes.Contains(der, []byte(mappedName)) }

// ParseStored parses the certificate of a record or a revocation. Unlike crypto/x509, it accepts IPv4-mapped addresses.
// v0.9.0 has stored such certificates, and a revocation must still reach their keys.
func ParseStored(der []byte) (*x509.Certificate, error) {
	certificate, err := x509.ParseCertificate(der)
	if err == nil {
		return certificate, nil
	}
	masked := der
	for _, mapped := range []string{mappedName, mappedConstraint} {
		masked = bytes.ReplaceAll(masked, []byte(mapped), []byte(mapped[:len(mapped)-1]+"\x00"))
	}
	certificate, err = x509.ParseCertificate(masked)
	// The certificate's raw fields and addresses point into the masked copy, so this gives them their real bytes.
	copy(masked, der)
	return certificate, err
}
