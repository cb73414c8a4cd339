// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package datadir manages a data directory: its ownership and permissions, the lock that gives one process exclusive
// use of it, and crash-safe replacement of the etcd member directory.
package datadir
