// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package events declares the events.k8s.io API group, which serves the core group's Events with different field
// names and stricter validation.
//
// Run "registry-gen --help" for the markers and the code that they generate.
//
// +pinnace:group=events.k8s.io
// +pinnace:version=v1
// +pinnace:standaloneOnly
// +pinnace:conversions
// +pinnace:validations
package events
