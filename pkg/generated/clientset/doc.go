// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package clientset is a typed client for the pki.pinnace.dev API group: IssuedCertificates, CertificateRevocations and
// CertificateAuthorities. docs/reference/pki-api.md describes their fields. For CSRs, DaemonSets and the other Kubernetes
// kinds, use k8s.io/client-go/kubernetes.
//
// This package is meant for import by other modules.
//
// Create a client with [NewForConfig]. Code that accepts an [Interface] can be tested with the in-memory client in package
// fake, or against a real server from package envtest.
//
// The client always uses the group name pki.pinnace.dev, so it cannot reach a server whose --api-group-suffix gives the
// group a different name.
//
// "make update-codegen" generates this package with client-gen.
package clientset
