// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package server is the core of Pinnace: an API server that stores CSRs and DaemonSets, in standalone or aggregated mode.
// It signs no certificate and runs no pod. Those are features, which plug in through [Feature]. This package imports none.
//
// Read the files in this order:
//
//  1. settings.go has the input, and core.go what the server opens for it.
//  2. feature.go lists what a feature can add.
//  3. config.go builds the k8s.io/apiserver configuration, and storage.go connects it to etcd.
//  4. standalone.go and aggregated.go have what differs between the modes.
//  5. handlerchain.go, admission.go and decorators.go list the HTTP filters, admission steps and storage decorators.
//  6. server.go and apis.go install the API groups, and run.go serves them.
//
// The other files handle special cases, such as custom resources.
package server
