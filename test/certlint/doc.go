// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certlint is a property test of custom signers. It generates CA chains, policies and CSRs from a seed. Each CSR must either be
// refused with a reason, or get a certificate that has the requested identity, stays within the policy, verifies in Go and OpenSSL, and
// has no error in zlint's RFC lints.
//
// It is a separate module to keep zlint out of Pinnace's dependencies. It needs openssl:
//
//	go -C test/certlint test -v . -seed=2 -signers=200
package certlint
