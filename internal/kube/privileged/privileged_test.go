// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privileged_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/kube/privileged"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/apps"
)

// The errors come from upstream's validation, so this test fails if their wording changes.
func TestFilter(t *testing.T) {
	ds := &appsv1.DaemonSet{}
	require.NoError(t, yaml.UnmarshalStrict([]byte(`
metadata: {namespace: agents, name: agent, generation: 2}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec:
      activeDeadlineSeconds: 1
      hostNetwork: true
      securityContext: {windowsOptions: {hostProcess: true}}
      initContainers: [{name: setup, image: agent, securityContext: {privileged: true}}]
      containers: [{name: agent, image: agent, securityContext: {privileged: true}}]
`), ds))
	apps.SetObjectDefaults_DaemonSet(ds)
	const pod = "spec.template.spec"
	unrelated := []string{pod + ".activeDeadlineSeconds"}
	all := []string{
		pod + ".containers[0].securityContext.privileged", pod + ".initContainers[0].securityContext.privileged", pod, unrelated[0],
	}
	for allowed, want := range map[bool][]string{false: all, true: unrelated} {
		ctx := t.Context()
		if allowed {
			ctx = privileged.Allow(ctx)
		}
		var got []string
		for _, err := range apps.ValidateDaemonSet(ctx, ds) {
			got = append(got, err.Field)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("allowed=%t: fields with errors (-want +got):\n%s", allowed, diff)
		}
	}
}
