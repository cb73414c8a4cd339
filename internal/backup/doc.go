// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package backup backs up and restores a server's data directory, and the etcd keys of an aggregated installation (cluster*.go).
//
// An archive contains the CA keys, so the API never serves one. Instead, a running server offers archives on a Unix socket in the
// data directory. Only users who can already read the CA keys can reach that socket.
//
// A restore builds the new data next to the old data. It copies the revocations and CA keys from the old data (keep.go), and then
// commits with one rename. swap.go describes how a restore survives a crash.
package backup
