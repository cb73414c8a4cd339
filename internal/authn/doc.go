// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package authn authenticates requests to a standalone server. It combines the authenticators of k8s.io/apiserver in
// kube-apiserver's order: front proxy headers, client certificate, static token, service account token, bootstrap token, JWT,
// token webhook, and finally anonymous.
package authn
