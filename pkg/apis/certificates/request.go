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

	"github.com/pinnace-io/pinnace/internal/pki/csrsignature"
)

// requestBlockType is the label of RFC 7468, section 7. The older "NEW CERTIFICATE REQUEST" is refused, as upstream
// refuses it.
const requestBlockType = "CERTIFICATE REQUEST"

// mostBits is how long an RSA key may be. openssl takes no longer ones either, and the time to check a signature grows with the square: a key that
// fits into a request would take hours, and nothing could stop that. kube-apiserver has no limit.
const mostBits = 16384

// ParseRequest returns the PKCS#10 request (RFC 2986) in the first PEM block of data, which is what spec.request of a
// CertificateSigningRequest holds. Text around the block, its headers and further blocks are ignored. The signature
// is not checked. Error texts are part of the API: they reach clients as the detail of spec.request.
func ParseRequest(data []byte) (*x509.CertificateRequest, error) {
	block, _ := pem.Decode(data)
	if block == nil || block.Type != requestBlockType {
		return nil, errors.New("PEM block type must be CERTIFICATE REQUEST")
	}
	request, err := x509.ParseCertificateRequest(block.Bytes)
	if err != nil {
		return nil, err
	}
	if key, ok := request.PublicKey.(*rsa.PublicKey); ok && key.N.BitLen() > mostBits {
		return nil, fmt.Errorf("an RSA key can have at most %d bits, and this one has %d", mostBits, key.N.BitLen())
	}
	return request, nil
}

// checkRequest returns why data is not a request that its own key has signed, nil if it is.
func (v Validation) checkRequest(data []byte) error {
	request, err := ParseRequest(data)
	if err != nil {
		return err
	}
	if err := csrsignature.Check(request); err != nil {
		return err
	}
	if v.signed != nil {
		v.signed.Add(sha256.Sum256(data), nil)
	}
	return nil
}

// checkRequestAgain does the same unless it's known that it is one.
func (v Validation) checkRequestAgain(data []byte) error {
	if v.signed != nil {
		if _, ok := v.signed.Get(sha256.Sum256(data)); ok {
			return nil
		}
	}
	return v.checkRequest(data)
}
