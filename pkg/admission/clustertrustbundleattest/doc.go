// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package clustertrustbundleattest requires the "attest" permission on a signer to create or change its ClusterTrustBundles
// (KEP-3257). It matches kube-apiserver's ClusterTrustBundleAttest plugin.
package clustertrustbundleattest
