// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package admissionregistration declares the webhook configurations of the admissionregistration.k8s.io API group.
//
// It is an adapter for k8s.io/kubernetes, which provides their defaults, validation and warnings.
//
// +pinnace:group=admissionregistration.k8s.io
// +pinnace:version=v1
// +pinnace:standaloneOnly
// +pinnace:defaults
// +pinnace:validations
package admissionregistration
