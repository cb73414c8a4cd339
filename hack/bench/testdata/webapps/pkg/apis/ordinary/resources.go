// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package ordinary serves the same kind from types that were written for registry-gen.
//
// +pinnace:group=ordinary.bench.example
// +pinnace:version=v1
package ordinary

import v1 "example.com/webapps/pkg/apis/ordinary/v1"

// +pinnace:resource=webapps
// +pinnace:scope=Namespaced
// +pinnace:generation
// +pinnace:status
// +pinnace:printColumn=Host,path=spec.host
type WebApp = v1.WebApp
