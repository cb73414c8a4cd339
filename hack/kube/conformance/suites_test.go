// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// The tag keeps go vet from compiling and analyzing all of these packages.
//go:build conformance

package conformance

import (
	_ "k8s.io/kubernetes/test/e2e/apimachinery"           // the tests
	_ "k8s.io/kubernetes/test/e2e/apps"                   // the tests
	_ "k8s.io/kubernetes/test/e2e/architecture"           // the tests
	_ "k8s.io/kubernetes/test/e2e/auth"                   // the tests
	_ "k8s.io/kubernetes/test/e2e/common/node"            // the tests
	_ "k8s.io/kubernetes/test/e2e/common/storage"         // the tests
	_ "k8s.io/kubernetes/test/e2e/dra"                    // the tests
	_ "k8s.io/kubernetes/test/e2e/framework/debug/init"   // dumps debug information when a test fails
	_ "k8s.io/kubernetes/test/e2e/framework/metrics/init" // gathers metrics for the test framework
	_ "k8s.io/kubernetes/test/e2e/framework/node/init"    // waits for nodes
	_ "k8s.io/kubernetes/test/e2e/instrumentation"        // the tests
	_ "k8s.io/kubernetes/test/e2e/kubectl"                // the tests
	_ "k8s.io/kubernetes/test/e2e/network"                // the tests
	_ "k8s.io/kubernetes/test/e2e/node"                   // the tests
	_ "k8s.io/kubernetes/test/e2e/scheduling"             // the tests
	_ "k8s.io/kubernetes/test/e2e/storage"                // the tests
)
