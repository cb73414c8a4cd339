// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package authentication declares the review resources of the authentication.k8s.io API group.
//
// +pinnace:group=authentication.k8s.io
// +pinnace:version=v1
// +pinnace:standaloneOnly
// +pinnace:conversions
package authentication
