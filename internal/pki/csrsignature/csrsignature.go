// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package csrsignature checks the signatures of PKCS #10 requests and caches the successes. Validation and the signer run
// in one process and need the same check, which is the most expensive step of both.
package csrsignature

import (
	"crypto/sha256"
	"crypto/x509"

	"k8s.io/utils/lru"
)

// cacheSize is the number of cached requests, which take about 200 bytes each.
const cacheSize = 10_000

// valid holds the SHA-256 hashes of the DER encodings of correctly signed requests.
var valid = lru.New(cacheSize) //nolint:gochecknoglobals // the result depends only on the bytes, so servers in one process can share it

// Check calls request.CheckSignature and caches a success for Recheck. It never skips the verification. request must be an
// unmodified result of x509.ParseCertificateRequest.
func Check(request *x509.CertificateRequest) error {
	if err := request.CheckSignature(); err != nil {
		return err
	}
	valid.Add(sha256.Sum256(request.Raw), nil)
	return nil
}

// Recheck is like Check, but skips the verification if the same request has recently passed it.
func Recheck(request *x509.CertificateRequest) error {
	if _, ok := valid.Get(sha256.Sum256(request.Raw)); ok {
		return nil
	}
	return Check(request)
}
