// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package integration contains no code. Its subdirectories are test suites that send HTTP requests to a complete
// server backed by etcd:
//
//   - csr: the CertificateSigningRequest API
//   - daemonset: the DaemonSet and ControllerRevision APIs
//   - apimachinery: list, watch, patch, request options, encodings, discovery, OpenAPI, Namespaces and Events
//   - auth: authentication, authorization, admission, audit logging and TLS
//   - lifecycle: startup, shutdown, crashes, health checks, metrics, storage and resource limits
//   - docs: the commands shown in the documentation
//   - cli: the commands that request, renew and revoke certificates and rotate CAs
//   - certificates: the approval, signing and cleanup controllers
//   - issuance: certificate issuance with client-go and a kubelet, compared with kube-controller-manager
//   - pki: issuance, enrollment, ACME, revocation and CA rotation
//   - controllers: namespace deletion and garbage collection
//   - aggregated: Pinnace as an extension API server
//   - manifests: the deployment manifests in artifacts/
//   - upgrade: opening data that the previous release wrote
//
// The first seven share the harness in internal/testing/testserver. See docs/development/testing.md for how to run them.
package integration
