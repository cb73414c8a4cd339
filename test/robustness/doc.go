// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package robustness tests the pinnace binary as a black box. It injects faults while clients send requests, and then checks
// everything that the clients saw. Package cluster starts the servers, package traffic runs the clients, and package history does
// the checking. Package trust compares revocation, rotation and restore with a model.
//
// This is a separate module, so that Pinnace does not depend on the Porcupine linearizability checker. Run it with "make
// robustness". See docs/development/testing.md#robustness-tests.
package robustness
