// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package issuance compares Pinnace's approver, signers and cleaner with kube-controller-manager's, using client-go's certificate manager
// and kubelet as clients. Each test runs against Pinnace alone, Pinnace with kube-controller-manager, and kube-apiserver with
// kube-controller-manager, which is the reference.
package issuance
