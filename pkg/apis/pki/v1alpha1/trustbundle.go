// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// WildcardSignerPath replaces the asterisk in the spec.signerName of a ClusterTrustBundle for a wildcard signer such as
// example.com/*, because an asterisk is not valid there. Leaving spec.signerName empty would be unsafe, because users can write a
// bundle without a signer even if they lack the "attest" permission.
const WildcardSignerPath = "pinnace-wildcard"

// AuthorityLabel is a ClusterTrustBundle label. Its value is the name of the CA whose root certificates are in the bundle.
const AuthorityLabel = "pki.pinnace.dev/authority"
