// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package robustness tests the pinnace binary as a black box. It starts servers (package cluster), sends requests (package
// traffic) while it injects faults, and then checks everything that the clients saw (package history). Package trust compares
// revocation, rotation and restore with a model.
//
// It is a separate module to keep porcupine out of Pinnace's dependencies. Run it with "make robustness"; see
// docs/development/robustness.md.
package robustness
