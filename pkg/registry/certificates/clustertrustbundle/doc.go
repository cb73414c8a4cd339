// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package clustertrustbundle implements the strategy and the table columns of ClusterTrustBundles.
package clustertrustbundle
