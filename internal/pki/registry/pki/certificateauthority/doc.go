// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certificateauthority implements the REST strategy and table columns for CertificateAuthorities.
package certificateauthority
