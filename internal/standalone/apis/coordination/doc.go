// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package coordination declares and validates the resources of the coordination.k8s.io API group.
//
// Run "registry-gen --help" for the markers and the code that they generate.
//
// +pinnace:group=coordination.k8s.io
// +pinnace:version=v1
// +pinnace:standaloneOnly
// +pinnace:validations
package coordination
