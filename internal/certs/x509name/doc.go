// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package x509name parses, validates, prints and encodes X.509 distinguished names and subject alternative names (SANs), and checks them
// against name constraints.
//
// It covers what crypto/x509 discards: the order and grouping of subject attributes, repeated common names, and the less common attribute
// and SAN types.
package x509name
