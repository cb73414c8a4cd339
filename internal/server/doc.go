// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package server is the core of Pinnace: an API server that stores CSRs and DaemonSets, in standalone or aggregated mode.
// It signs no certificate and runs no pod. Those are features, which plug in through [Feature]. This package imports none.
//
// Read the files in this order:
//
//  1. settings.go has the input.
//  2. config.go opens etcd and the port, and builds the k8s.io/apiserver configuration.
//  3. standalone.go and aggregated.go have what differs between the modes.
//  4. handlerchain.go, admission.go and decorators.go list the HTTP filters, admission steps and storage decorators.
//  5. apis.go installs the API groups, and run.go serves them.
//  6. feature.go lists what a feature can add.
package server
