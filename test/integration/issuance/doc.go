// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package issuance compares Pinnace's CSR approver, signers and cleaner with those of kube-controller-manager. The clients are
// client-go's certificate manager and the kubelet. Each test runs against three setups: Pinnace alone, Pinnace with
// kube-controller-manager, and kube-apiserver with kube-controller-manager. The last setup is the reference.
package issuance
