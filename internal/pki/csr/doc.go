// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package csr provides the building blocks of a CSR controller. The approving, signing and cleaning
// controllers share them.
//
// [StateOf] reduces a CSR's conditions and certificate to one [State]. [Queue] calls a handler for each CSR that
// passes a filter, and retries failures with backoff. [Events] and [Metrics] report the results.
package csr
