// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package podsecurity applies the Pod Security Standards (KEP-2579) with k8s.io/pod-security-admission. It validates a
// namespace's pod-security.kubernetes.io labels, and warns about DaemonSets whose pods would violate them. It never
// rejects a DaemonSet: enforcement applies to Pods, which only test servers have. It leaves a DaemonSet that runs in the
// host cluster to that cluster.
package podsecurity
