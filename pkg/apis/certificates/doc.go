// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certificates declares and validates the resources of the certificates.k8s.io API group, which has no
// defaults in v1.
//
// Run "registry-gen --help" for the markers and the code that they generate.
//
// +pinnace:group=certificates.k8s.io
// +pinnace:version=v1
// +pinnace:conversions
// +pinnace:validations
package certificates
