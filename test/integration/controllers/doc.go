// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package controllers tests namespace deletion and garbage collection on a standalone server. After "make
// kube-binaries", each test also runs on two replicas that share an etcd, and on kube-apiserver with
// kube-controller-manager, which define the expected behavior.
package controllers
