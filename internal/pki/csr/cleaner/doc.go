// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package cleaner deletes CertificateSigningRequests by state and age, like kube-controller-manager's cleaner
// (k8s.io/kubernetes/pkg/controller/certificates/cleaner). Unlike that cleaner, which runs hourly, it deletes each CSR as soon as
// its retention period ends. It also limits the number of CSRs, so that a runaway client cannot exhaust memory. The informer
// cache may be stale, so every delete has UID and resourceVersion preconditions.
//
// # Rate limiting
//
// CSRs are deleted one at a time. After each delete, the cleaner pauses for as long as the delete took, so it slows down on a
// busy server. The pause shrinks as the number of CSRs approaches the limit. Above the limit, deletes run concurrently.
package cleaner
