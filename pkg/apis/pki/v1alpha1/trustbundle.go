// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// WildcardSignerPath replaces the asterisk of a signer such as example.com/* in its ClusterTrustBundles. A wildcard is
// not a valid spec.signerName, and a bundle without a signer could be written by users who may not attest for it.
const WildcardSignerPath = "pinnace-wildcard"

// AuthorityLabel is the label of a ClusterTrustBundle that names the CA whose roots it has.
const AuthorityLabel = "pki.pinnace.dev/authority"
