// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package signing issues certificates for CertificateSigningRequests (CSRs) according to a signers configuration. It makes no API calls:
// the caller checks for approval and stores the result. Start reading at [Signer.Issue].
//
// # Custom signers
//
// A certificate contains the requested names that the signer allows, and CEL rules see exactly those names. The certificate's
// usages come from spec.usages, and it never outlives a CA in its chain. A CSR is refused if the certificate would violate RFC
// 5280 or the constraints of the chain. The property test in test/certlint checks the results with Go, OpenSSL and zlint.
//
// # Kubernetes signers
//
// The kubernetes.io signers issue the same certificates as kube-controller-manager 1.37 and refuse with the same messages. The
// configuration can only add restrictions. upstream_test.go lists the intended differences.
package signing
