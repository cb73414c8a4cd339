// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package controllers tests namespace deletion and garbage collection on a standalone server. If "make kube-binaries" has been
// run, each test also runs on two replicas that share an etcd, and on kube-apiserver with kube-controller-manager. The Kubernetes
// components define the expected behavior.
package controllers
