// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1alpha1 defines the pki.pinnace.dev API: records of issued certificates, revocations, and certificate
// authorities. With --api-group-suffix, a server renames the group to pki.<suffix>.
//
// This package is meant for import by other modules.
//
// +k8s:deepcopy-gen=package
// +k8s:openapi-gen=true
// +k8s:openapi-model-package=dev.pinnace.pki.v1alpha1
// +groupName=pki.pinnace.dev
// +groupGoName=PKI
package v1alpha1
