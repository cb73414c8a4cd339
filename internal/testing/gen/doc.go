// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package gen builds objects for tests. Each builder returns a valid object, which options modify:
//
//	csr := gen.CSR("robot", gen.WithSigner("example.com/other"), gen.Approved())
//
// Results share no memory. Random objects depend only on the generator passed in, so a fixed seed reproduces them.
package gen
