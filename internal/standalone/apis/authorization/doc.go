// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package authorization declares and validates the review resources of the authorization.k8s.io API group.
//
// +pinnace:group=authorization.k8s.io
// +pinnace:version=v1
// +pinnace:standaloneOnly
// +pinnace:conversions
package authorization
