// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/kube/privileged"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/apps"
	"github.com/pinnace-io/pinnace/pkg/registry/apps/daemonset"
)

func TestTemplateIsLeftToHost(t *testing.T) {
	t.Parallel()
	ds := &appsv1.DaemonSet{}
	require.NoError(t, yaml.UnmarshalStrict([]byte(`
metadata: {namespace: agents, name: agent, resourceVersion: "1", generation: 2, annotations: {projection.pinnace.dev/record: a}}
spec:
  minReadySeconds: -1
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec:
      hostAliases: [{ip: 192.0.2.010, hostnames: [a]}]
      containers: [{name: agent, image: agent, securityContext: {privileged: true}}]
`), ds))
	apps.SetObjectDefaults_DaemonSet(ds)
	own := []string{"spec.minReadySeconds"}
	all := []string{"spec.template.spec.containers[0].securityContext.privileged", "spec.template.spec.hostAliases[0].ip", own[0]}
	for name, test := range map[string]struct {
		projected  bool
		generation int64
		condition  appsv1.DaemonSetConditionType
		want       []string
	}{
		"only stored, same spec":      {false, 2, "Other", all},
		"projected, new spec":         {true, 1, privileged.ConditionProjected, own},
		"projected before, same spec": {false, 2, privileged.ConditionProjected, own},
		"projected before, new spec":  {false, 1, privileged.ConditionProjected, all},
	} {
		ctx := t.Context()
		if test.projected {
			ctx = requestctx.With(ctx, requestctx.HostGates{})
		}
		old := ds.DeepCopy()
		old.Generation = test.generation
		old.Status.Conditions = []appsv1.DaemonSetCondition{{Type: test.condition}}
		var got []string
		for _, err := range daemonset.NewStrategy().ValidateUpdate(ctx, ds, old) {
			got = append(got, err.Field)
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s: fields with errors (-want +got):\n%s", name, diff)
		}
	}
}
