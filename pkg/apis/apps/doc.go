// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package apps declares the resources of the apps API group, with their defaults, normalization and validation.
//
// Run "registry-gen --help" for the markers and the code that they generate.
//
// +pinnace:group=apps
// +pinnace:version=v1
// +pinnace:conversions
// +pinnace:defaults
// +pinnace:validations
// +k8s:defaulter-gen=TypeMeta
// +k8s:defaulter-gen-input=k8s.io/api/apps/v1
package apps
