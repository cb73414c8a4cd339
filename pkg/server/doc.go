// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package server builds and runs a Pinnace API server inside a Go program. For a test, package envtest is simpler. For a
// custom server with a complete command line, use package cmd/pinnace/app.
//
// This package is meant for import by other modules.
//
// A server is built in these steps:
//
//  1. Create options with [options.NewStandalone] or [options.NewAggregated], and then complete and validate them.
//  2. [NewConfig] opens etcd, loads certificates and binds the port. The fields of [Config] may then be changed.
//  3. [New] takes the completed Config and installs the API groups.
//  4. [Server.Run] serves until its context is done, and then releases all resources.
//
// The package only assembles. settings.go translates the options for the core server, which is in internal/server, and
// features.go lists the features that plug into it.
package server
