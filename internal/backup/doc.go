// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package backup backs up and restores a server's data directory.
//
// An archive contains the CA keys, so the API never serves one. A running server offers it on a Unix socket in the data
// directory, which only users who can already read those keys can reach.
//
// A restore builds the new data next to the old data, copies in the old data's revocations and CA keys (keep.go), and
// commits with one rename. swap.go describes how it survives a crash.
package backup
