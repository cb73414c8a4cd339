// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testkinds

import (
	"k8s.io/apiserver/pkg/features"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
)

// UseKubeGates gives the process kube-apiserver's defaults, and publishes its gates as metrics. Call it after the flags for
// feature gates have been applied, and only in a process that runs nothing but test servers.
func UseKubeGates() error {
	gates := utilfeature.DefaultMutableFeatureGate
	defer gates.AddMetrics()
	// Pinnace's default cannot be overridden again, because the gates already have a flag.
	_, exists := gates.GetAll()[features.ShardedListAndWatch]
	if !exists || gates.ExplicitlySet(features.ShardedListAndWatch) {
		return nil
	}
	return gates.SetFromMap(map[string]bool{string(features.ShardedListAndWatch): gates.Enabled("AllAlpha")})
}
