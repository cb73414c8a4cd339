// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package pki declares the resources of the pki.pinnace.dev API group, which is served together with CSRs.
//
// +pinnace:group=pki.pinnace.dev
// +pinnace:version=v1alpha1
package pki
