// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"bytes"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestChartGrantsPolicyParameters(t *testing.T) {
	t.Parallel()
	if bytes.Contains(renderChart(t, "--set=etcd.generateCertificates=false"), []byte("policy-parameters")) {
		t.Error("the chart grants access to parameters by default")
	}
	got := map[string]grant{}
	for _, object := range objects(t, renderChart(t, "--show-only=templates/rbac/policy-parameters.yaml", `--set-json=policyParameters=[
		{"resource": "configmaps", "namespace": "policies", "name": "limits"},
		{"resource": "configmaps", "namespace": "policies", "name": "limits"},
		{"apiGroup": "", "resource": "limitranges", "namespace": "policies", "name": ""},
		{"resource": "configmaps", "namespace": "123", "name": "true"},
		{"apiGroup": "constraints.gatekeeper.sh", "resource": "*", "namespace": ""}]`)) {
		var g grant
		require.NoError(t, runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &g))
		got[object.GetKind()+"/"+object.GetNamespace()] = g
	}
	read := func(group, resource string, names ...string) rbacv1.PolicyRule {
		verbs := []string{"get", "list", "watch"}
		return rbacv1.PolicyRule{APIGroups: []string{group}, Resources: []string{resource}, ResourceNames: names, Verbs: verbs}
	}
	binding := func(kind string) grant {
		return grant{
			RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: kind, Name: "pinnace:policy-parameters"},
			Subjects: []rbacv1.Subject{{Kind: "ServiceAccount", Namespace: "pinnace-system", Name: "pinnace"}},
		}
	}
	want := map[string]grant{
		"ClusterRole/":         {Rules: []rbacv1.PolicyRule{read("constraints.gatekeeper.sh", "*")}},
		"ClusterRoleBinding/":  binding("ClusterRole"),
		"Role/policies":        {Rules: []rbacv1.PolicyRule{read("", "configmaps", "limits"), read("", "limitranges")}},
		"RoleBinding/policies": binding("Role"),
		"Role/123":             {Rules: []rbacv1.PolicyRule{read("", "configmaps", "true")}},
		"RoleBinding/123":      binding("Role"),
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("roles and bindings (-want +got):\n%s", diff)
	}
}

func TestChartRejectsInvalidPolicyParameters(t *testing.T) {
	t.Parallel()
	for entry, want := range map[string]string{
		`{"resource": "*"}`:                                  "requires an apiGroup",
		`{"apiGroup": "*", "resource": "*"}`:                 "apiGroup",
		`{"apiGroup": "v1", "resource": "configmaps"}`:       "omit it for the core group",
		`{"apiGroup": "example.com/v1", "resource": "caps"}`: "apiGroup",
		`{"resource": "ConfigMap"}`:                          "resource",
		`{"resource": "caps.example.com"}`:                   "resource",
		`{"resource": "configmaps", "name": "*"}`:            "omit it to allow every name",
		`{"resource": "configmaps", "namespace": "*"}`:       "namespace",
		`{"resource": "configmaps", "names": ["a"]}`:         "names",
		`{"namespace": "policies"}`:                          "resource",
	} {
		expectRejected(t, want, "--set-json=policyParameters=["+entry+"]")
	}
	expectRejected(t, "requires aggregated mode", "--set=mode=standalone,policyParameters[0].resource=configmaps")
}
