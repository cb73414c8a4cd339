// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"crypto/sha256"
	"crypto/x509"

	"k8s.io/utils/lru"
)

// This file verifies the signatures of PKCS #10 requests and caches successful results. API validation and the signer
// both verify each signature, which is expensive. They run in one process, so the cache saves the second verification.

// cacheSize is the maximum number of cache entries. Each entry takes about 200 bytes.
const cacheSize = 10_000

// validRequests caches the SHA-256 hash of each DER-encoded request that has a valid signature.
var validRequests = lru.New(cacheSize) //nolint:gochecknoglobals // the result depends only on the bytes, so servers in one process can share it

// CheckCSRSignature verifies the request's signature, even if it is cached, and caches a successful result for Recheck. The request must be
// an unmodified result of x509.ParseCertificateRequest.
func CheckCSRSignature(request *x509.CertificateRequest) error {
	// Go can verify ML-DSA, but kube-apiserver 1.37 is built with a release that cannot, and refuses such a request.
	if request.PublicKeyAlgorithm == x509.MLDSA {
		return x509.ErrUnsupportedAlgorithm
	}
	if err := request.CheckSignature(); err != nil {
		return err
	}
	validRequests.Add(sha256.Sum256(request.Raw), nil)
	return nil
}

// RecheckCSRSignature is like Check, but skips the verification if the same request has recently passed it.
func RecheckCSRSignature(request *x509.CertificateRequest) error {
	if _, ok := validRequests.Get(sha256.Sum256(request.Raw)); ok {
		return nil
	}
	return CheckCSRSignature(request)
}
