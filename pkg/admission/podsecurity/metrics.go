// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podsecurity

import (
	"sync"

	utilversion "k8s.io/apimachinery/pkg/util/version"
	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/metrics"

	"github.com/pinnace-io/pinnace/internal/version"
)

// globalMetrics returns the process-wide metrics recorder. The first call registers its metrics with the /metrics registry.
//
//nolint:gochecknoglobals // the metrics registry is global and rejects duplicate names
var globalMetrics = sync.OnceValue(func() metrics.Recorder {
	recorder := metrics.NewPrometheusRecorder(kubernetesVersion())
	recorder.MustRegister(legacyregistry.MustRegister)
	return recorder
})

// kubernetesVersion returns the newest Pod Security policy version that this build knows. Newer versions are reported as "future"
// in metrics. api.GetAPIVersion is only a fallback, because its result depends on linker flags.
func kubernetesVersion() api.Version {
	parsed, err := utilversion.ParseSemantic(version.Get().Kubernetes)
	if err != nil {
		return api.GetAPIVersion()
	}
	return api.MajorMinorVersion(int(parsed.Major()), int(parsed.Minor()))
}
