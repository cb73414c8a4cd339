// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package recovery backs up and restores an aggregated installation through the host cluster's API.
//
// Only the installation's pods are known to reach its etcd. A command therefore starts a temporary helper pod from the
// Deployment's template (pod.go), and runs the actions of helper.go in it. Archives pass over the exec stream, and never through
// a pod's log. The API server has no route for backups, so no role in its API groups gives access to them.
//
// A restore (restore.go) sets a marker in etcd, and deletes the replicas. Their replacements wait for the marker to disappear
// before they read any object or Secret. An interrupted restore thus leaves the API unavailable, and has scaled nothing down.
package recovery
