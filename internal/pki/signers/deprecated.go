// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

// IsDecided reports whether the signer sets the extension with this OID itself.
//
// Deprecated: Use IsSetBySigner.
func IsDecided(extension string) bool { return IsSetBySigner(extension) }
