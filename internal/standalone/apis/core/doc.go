// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package core declares the optional resources of the core API group.
//
// +pinnace:group=
// +pinnace:version=v1
// +pinnace:standaloneOnly
// +pinnace:validations
package core
