// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"crypto"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/hex"
	"fmt"
	"math/big"
	"regexp"
	"slices"
)

const (
	// MaxSerialDigits is the maximum number of hex digits in a serial number. RFC 5280 allows 40, but some CAs exceed that.
	MaxSerialDigits = 128
	// A serial number with at least minUniqueDigits digits is assumed to be random, and therefore unique across CAs.
	minUniqueDigits = 16
)

// SerialFormat is the validation error message for a string that is not in the format that Serial returns.
const SerialFormat = "must be an even number of lowercase hexadecimal digits, at most 128, without leading zero bytes"

var serialPattern = regexp.MustCompile(`^(00|(0[1-9a-f]|[1-9a-f][0-9a-f])([0-9a-f]{2})*)$`)

// Serial formats a serial number as OpenSSL does, but in lowercase. The result is truncated to MaxSerialDigits digits.
func Serial(number *big.Int) string {
	if number.Sign() == 0 {
		return "00"
	}
	digits := hex.EncodeToString(number.Bytes())
	return digits[:min(len(digits), MaxSerialDigits)]
}

// IsSerial reports whether text has the format that Serial returns.
func IsSerial(text string) bool {
	return len(text) <= MaxSerialDigits && serialPattern.MatchString(text)
}

// KeyID returns the ID of a certificate's public key.
func KeyID(certificate *x509.Certificate) string { return Hash(certificate.RawSubjectPublicKeyInfo) }

// Hash returns a short hexadecimal digest.
func Hash(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:8])
}

// IsRecordName reports whether a serial number is long enough to be the name of an IssuedCertificate on its own.
func IsRecordName(serial string) bool { return len(serial) >= minUniqueDigits }

// RecordNames returns the names that a certificate's IssuedCertificate can have, in order of preference.
func RecordNames(certificate *x509.Certificate) []string {
	serial, sum := Serial(certificate.SerialNumber), sha256.Sum256(certificate.Raw)
	unique := serial + "." + hex.EncodeToString(sum[:16])
	if IsRecordName(serial) {
		return []string{serial, unique}
	}
	return []string{unique}
}

// SubjectKeyID returns the key identifier for a certificate's extensions, by method 1 of RFC 7093, section 2.
func SubjectKeyID(public crypto.PublicKey) ([]byte, error) {
	var info struct {
		Algorithm pkix.AlgorithmIdentifier
		PublicKey asn1.BitString
	}
	der, err := x509.MarshalPKIXPublicKey(public)
	if err == nil {
		_, err = asn1.Unmarshal(der, &info)
	}
	if err != nil {
		return nil, fmt.Errorf("key identifier: %w", err)
	}
	sum := sha256.Sum256(info.PublicKey.Bytes)
	return sum[:20], nil
}

// AllowsClientAuth reports whether a TLS server that trusts a certificate's issuer accepts it from a client.
func AllowsClientAuth(certificate *x509.Certificate) bool {
	usages := certificate.ExtKeyUsage
	isUnrestricted := len(usages)+len(certificate.UnknownExtKeyUsage) == 0
	return isUnrestricted || slices.Contains(usages, x509.ExtKeyUsageClientAuth) || slices.Contains(usages, x509.ExtKeyUsageAny)
}
