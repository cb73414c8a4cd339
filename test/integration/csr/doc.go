// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package csr tests the CertificateSigningRequest API: validation, subresources, field ownership and kubectl.
package csr
