// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import "strings"

// This file relates a signer name to its domain's wildcard. Authorization, signer configuration and trust
// bundles must agree on that.

// SignerWildcard returns the name that covers all signers in a name's domain, such as "example.com/*" for "example.com/web".
func SignerWildcard(name string) string {
	domain, _, _ := strings.Cut(name, "/")
	return domain + "/*"
}

// CoveringSignerNames returns the names that can stand for a signer, in order of precedence: its own, then its wildcard.
func CoveringSignerNames(name string) []string {
	return []string{name, SignerWildcard(name)}
}
