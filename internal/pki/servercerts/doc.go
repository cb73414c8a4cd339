// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package servercerts manages the certificates of a standalone server: a CA that is created once, a serving certificate and an
// admin client certificate that are renewed automatically, and the admin kubeconfig.
//
// # Files
//
// All files are PEM, in one directory with mode 0700 that the server's user owns:
//
//	ca.crt       ca.key        ECDSA P-256, 10 years. Created if both are missing.
//	serving.crt  serving.key   1 year, for the server's DNS names and IP addresses.
//	admin.crt    admin.key     1 year, for user kubernetes-admin in group system:masters.
//	rotation.json              The CA's other keys. During a rotation, ca.crt also contains their root certificates.
//	LOCK                       Locked while the files are checked.
//
// Users can supply their own ca.crt and ca.key. ca.crt can be a chain in any order; the CA is the certificate that
// matches the key. EnsureAuthority manages additional CAs in separate directories by the same rules.
//
// Keys have mode 0600 and certificates 0644. Each file is replaced atomically.
//
// # Renewal and errors
//
// A crash during the first startup can leave a key without a certificate; Ensure then issues the certificate. It reissues
// a certificate for the same key when less than a third of its lifetime remains or when its names change. When the CA's
// key has changed, the certificate gets a new key too.
//
// Any other inconsistency may be intentional or involve the only copy of a key: a certificate without a key, a mismatched
// pair, invalid PEM, a certificate from another issuer, or an expired CA. Ensure then changes nothing and returns an error
// with the file and the remedy. It also rejects a directory or CA owned by another user, who may have kept the key.
//
// Certificates follow RFC 5280. They have random 128-bit serial numbers, subject and authority key identifiers (RFC 7093,
// section 2, method 1), basic constraints, and only the key usages that apply to ECDSA.
package servercerts
