// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certs

// MaxRecordedSANs is the number of subject alternative names that the record of a certificate keeps.
const MaxRecordedSANs = 100
