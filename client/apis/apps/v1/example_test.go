// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1_test

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"

	pinnaceappsv1 "github.com/pinnace-io/pinnace/client/apis/apps/v1"
)

// A pointer converts to the native type without a copy, so functions for native DaemonSets also work with these.
func ExampleDaemonSet() {
	slowDown := func(ds *appsv1.DaemonSet) { ds.Spec.MinReadySeconds = 30 }

	agent := &pinnaceappsv1.DaemonSet{}
	slowDown((*appsv1.DaemonSet)(agent))
	fmt.Println(agent.Spec.MinReadySeconds)
	// Output: 30
}
