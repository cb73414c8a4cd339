// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package clustertrustbundle implements the strategy and the table columns of ClusterTrustBundles.
//
// This package is frozen: its exported names keep working, but it gets no new ones.
package clustertrustbundle
