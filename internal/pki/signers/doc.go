// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package signers defines the --signers-config file: CAs, signing policies, auto-approval rules and CSR retention. See
// docs/reference/signers.md.
//
// [Read] decodes a file, [WithDefaults] applies defaults to it, and [Validate] checks it. Decoding is strict, because a
// misspelled limit would otherwise be ignored. Package signing compiles the CEL expressions.
package signers
