// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestPriorityLevels(t *testing.T) {
	t.Parallel()
	const reviews = `{spec: {matchingPrecedence: 850, priorityLevelConfiguration: {name: own}, rules: [{
		subjects: [{kind: ServiceAccount, serviceAccount: {namespace: pinnace-system, name: custom}}],
		resourceRules: [{apiGroups: [authorization.k8s.io], resources: [subjectaccessreviews], verbs: [create]}]}]}}`
	const missing = "warning service account pinnace-system:custom has no priority level of its own for "
	changed := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(reviews) }
	for name, test := range map[string]struct{ schema, flag, want string }{
		"none":             {"{}", "", missing + "subjectaccessreviews,"},
		"reviews":          {reviews, "", "ok"},
		"projection":       {reviews, "--daemonset-namespaces=a", missing + "daemonsets,"},
		"wildcards":        {changed("authorization.k8s.io", `"*"`, "subjectaccessreviews", `"*"`, "custom", `"*"`), "--daemonset-namespaces=a", "ok"},
		"another account":  {changed("pinnace-system", "other"), "", missing},
		"a shared level":   {changed("own", "workload-high"), "", missing},
		"a low precedence": {changed("850", "9500"), "", missing},
		"a missing level":  {changed("{spec:", `{status: {conditions: [{type: Dangling, status: "True"}]}, spec:`), "", missing},
	} {
		var schema flowcontrolv1.FlowSchema
		require.NoError(t, yaml.UnmarshalStrict([]byte(test.schema), &schema))
		pod := serverPod(time.Hour, test.flag)
		cluster := newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, nil, pod, service(corev1.ServiceSpec{Selector: pod.Labels}))
		cluster.paths["/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas"] = flowcontrolv1.FlowSchemaList{Items: []flowcontrolv1.FlowSchema{schema}}
		if got := findingsOf(cluster.report(t), "flow-control"); !strings.HasPrefix(got, test.want) {
			t.Errorf("%s: got %q, want the prefix %q", name, got, test.want)
		}
	}
}
