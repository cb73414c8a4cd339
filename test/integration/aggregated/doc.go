// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package aggregated tests aggregated mode against a real kube-apiserver. The hosts have kubeadm's flags, and the servers have only
// the permissions that the chart grants. The tests are skipped without Helm, or unless you have run "make kube-binaries".
package aggregated
