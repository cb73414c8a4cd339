// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package rbac declares the resources of the rbac.authorization.k8s.io API group, with their defaults, validation and
// table formatting of subjects. The authorizer is in internal/authz/rbac.
//
// Run "registry-gen --help" for the markers and the code that they generate.
//
// +pinnace:group=rbac.authorization.k8s.io
// +pinnace:version=v1
// +pinnace:standaloneOnly
// +pinnace:conversions
// +pinnace:defaults
// +pinnace:validations
// +k8s:defaulter-gen=TypeMeta
// +k8s:defaulter-gen-input=k8s.io/api/rbac/v1
package rbac
