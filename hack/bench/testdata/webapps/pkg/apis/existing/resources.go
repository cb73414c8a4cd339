// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package existing serves the kubebuilder types from their CustomResourceDefinition.
//
// +pinnace:group=existing.bench.example
// +pinnace:version=v1
package existing

import v1 "example.com/webapps/api/v1"

// +pinnace:crd
type WebApp = v1.WebApp
