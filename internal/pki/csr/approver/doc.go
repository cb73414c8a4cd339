// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package approver approves CertificateSigningRequests that match an approval rule of the signers configuration. Rules with a
// subresource use a SubjectAccessReview, as kube-controller-manager's approver does.
package approver
