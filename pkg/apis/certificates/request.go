// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"sync"

	"github.com/pinnace-io/pinnace/internal/certs"
)

// requestBlockType is the PEM label from RFC 7468, section 7. Like upstream, Pinnace rejects the legacy "NEW
// CERTIFICATE REQUEST".
const requestBlockType = "CERTIFICATE REQUEST"

// maxRSABits limits the size of RSA keys, as OpenSSL does. The time to verify a signature is quadratic in the key size, and
// verification cannot be canceled. For the largest key that fits in a request, it would take hours. kube-apiserver has no such
// limit.
const maxRSABits = 16384

// Requests of more than largeRequestBytes are parsed one at a time. Parsing can take a hundred times their size, which is far more
// than the server reserves for a body.
const largeRequestBytes = 16 << 10

var parsingLarge sync.Mutex //nolint:gochecknoglobals // memory is process-wide too

// ParseRequest parses the PKCS #10 request (RFC 2986) in the first PEM block of data, such as a CSR's spec.request. It
// ignores surrounding text, PEM headers and further blocks, and does not verify the signature. Its error messages are
// part of the API, because validation returns them to clients.
func ParseRequest(data []byte) (*x509.CertificateRequest, error) {
	block, _ := pem.Decode(data)
	if block == nil || block.Type != requestBlockType {
		return nil, errors.New("PEM block type must be CERTIFICATE REQUEST")
	}
	if len(block.Bytes) > largeRequestBytes {
		parsingLarge.Lock()
		defer parsingLarge.Unlock()
	}
	if err := checkElements(block); err != nil {
		return nil, err
	}
	request, err := x509.ParseCertificateRequest(block.Bytes)
	if err != nil {
		return nil, err
	}
	if key, ok := request.PublicKey.(*rsa.PublicKey); ok && key.N.BitLen() > maxRSABits {
		return nil, fmt.Errorf("an RSA key can have at most %d bits, and this one has %d", maxRSABits, key.N.BitLen())
	}
	return request, nil
}

// checkRequest parses a PKCS #10 request and verifies its signature. A valid request is added to the cache.
func (v Validation) checkRequest(data []byte) error {
	request, err := ParseRequest(data)
	if err != nil {
		return err
	}
	if err := certs.CheckCSRSignature(request); err != nil {
		return err
	}
	if v.verifiedHashes != nil {
		v.verifiedHashes.Add(sha256.Sum256(data), nil)
	}
	return nil
}

// checkRequestCached is like checkRequest for an update, which cannot change the request. It skips a request that was already verified.
func (v Validation) checkRequestCached(data []byte) error {
	if v.verifiedHashes != nil {
		if _, ok := v.verifiedHashes.Get(sha256.Sum256(data)); ok {
			return nil
		}
	}
	// An earlier release can have stored a request that is refused now. It must stay possible to deny it and to remove its finalizers.
	err := v.checkRequest(data)
	if err == nil || errors.Is(err, ErrTooManyElements) || hasMappedAddress(data) {
		return nil
	}
	return err
}

func hasMappedAddress(data []byte) bool {
	block, _ := pem.Decode(data)
	return block != nil && certs.HasMappedName(block.Bytes)
}
