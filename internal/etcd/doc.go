// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package etcd provides the server's storage [Backend]: storage decorators, health checks and a lifecycle. [Embedded]
// runs etcd in this process and calls it directly, with no listener and no gRPC. [External] connects to an etcd cluster
// with the client of k8s.io/apiserver.
//
// # Startup and shutdown of embedded etcd
//
// [Start] runs these steps, and undoes the earlier ones if a step fails:
//
//  1. Validate the configuration.
//  2. Create the data directory, check its owner, and restrict it to mode 0700.
//  3. Take an flock on <dir>/LOCK, which the kernel releases if the process is killed.
//  4. Check that no other etcd holds the database, that its version is supported, that the write-ahead log is intact,
//     and that the disk has free space.
//  5. Start etcd and wait until it has elected itself leader and applied its log.
//  6. Clear a NOSPACE alarm if possible, or log it.
//  7. Start compaction and a periodic check of that alarm.
//
// [Embedded.Close] stops compaction, closes the clients, waits for calls in flight, stops etcd and releases the lock. Call the
// destroy function of every storage first. A storage that is used after Close returns "etcdserver: server stopped".
//
// # Fatal errors
//
// etcd exits when it cannot write its log or database, because its in-memory state may then contain changes that are not on disk.
// This package logs the cause and the directory, then calls [EmbeddedConfig.Exit] with status 1. A Go panic inside etcd still
// terminates the process with a stack trace and status 2.
//
// If a fatal error occurs during Start, Start returns it instead of exiting. If the error came from inside etcd, etcd's files
// stay open, and only a new process can use the directory.
//
// # Differences from a networked etcd
//
// In-process calls bypass etcd's authentication, TLS and gRPC interceptors, including their metrics. The in-process
// adapter does not support RangeStream, so the storage layer paginates large lists. The number of remaining keys is usually
// derived from the previous page, instead of being counted.
package etcd
