// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package core declares the resources of the core API group, with their defaults and validation.
//
// Run "registry-gen --help" for the markers and the code that they generate.
//
// +pinnace:group=
// +pinnace:version=v1
// +pinnace:standaloneOnly
// +pinnace:defaults
// +pinnace:validations
// +k8s:defaulter-gen=TypeMeta
// +k8s:defaulter-gen-input=k8s.io/api/core/v1
package core
