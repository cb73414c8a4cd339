// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certificates tests CSR approval, signing and cleanup end to end. Each test starts a server with its own signers configuration.
package certificates
