// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package crdparity compares a server from registry-gen with a kube-apiserver that has the same CustomResourceDefinitions: Gateway
// API's HTTPRoute, and a Widget with the features that HTTPRoute lacks. Run it with "make test-crdparity".
//
// The test generates the server from testdata/server, so that the repository holds no copy of Gateway API's schema.
package crdparity

// These imports keep the dependencies of the generated server in go.mod.
import (
	_ "sigs.k8s.io/gateway-api/apis/v1"      // the served types
	_ "sigs.k8s.io/gateway-api/apis/v1beta1" // the served types

	_ "github.com/pinnace-io/pinnace/cmd/pinnace/app"  // the command
	_ "github.com/pinnace-io/pinnace/pkg/registry/crd" // the generated storage
)
