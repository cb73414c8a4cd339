// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

func meta(namespace string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: "n", Namespace: namespace, ResourceVersion: "1"}
}

func roleOf(rules ...rbacv1.PolicyRule) *rbacv1.Role {
	return &rbacv1.Role{ObjectMeta: meta("t"), Rules: rules}
}

func clusterRoleOf(rules ...rbacv1.PolicyRule) *rbacv1.ClusterRole {
	return &rbacv1.ClusterRole{ObjectMeta: meta(""), Rules: rules}
}

func aggregated(selectors ...metav1.LabelSelector) *rbacv1.ClusterRole {
	return &rbacv1.ClusterRole{ObjectMeta: meta(""), AggregationRule: &rbacv1.AggregationRule{ClusterRoleSelectors: selectors}}
}

func labelled(key, value string) metav1.LabelSelector {
	return metav1.LabelSelector{MatchLabels: map[string]string{key: value}}
}

func valueIn(key, value string) metav1.LabelSelector {
	return metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: key, Operator: "In", Values: []string{value}}}}
}

func to(kind, name string) rbacv1.RoleRef {
	return rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: kind, Name: name}
}

func binding(to rbacv1.RoleRef, subjects ...rbacv1.Subject) *rbacv1.RoleBinding {
	return &rbacv1.RoleBinding{ObjectMeta: meta("t"), RoleRef: to, Subjects: subjects}
}

func clusterBinding(to rbacv1.RoleRef, subjects ...rbacv1.Subject) *rbacv1.ClusterRoleBinding {
	return &rbacv1.ClusterRoleBinding{ObjectMeta: meta(""), RoleRef: to, Subjects: subjects}
}

func TestValidation(t *testing.T) {
	t.Parallel()
	get := rbacv1.PolicyRule{Verbs: []string{"get"}, APIGroups: []string{""}, Resources: []string{"pods"}}
	url := rbacv1.PolicyRule{Verbs: []string{"get"}, NonResourceURLs: []string{"/healthz"}}
	both := rbacv1.PolicyRule{Verbs: []string{"get"}, NonResourceURLs: []string{"/healthz"}, ResourceNames: []string{"x"}}
	ada := rbacv1.Subject{Kind: "User", APIGroup: rbacv1.GroupName, Name: "ada"}
	robot := rbacv1.Subject{Kind: "ServiceAccount", Name: "robot"}
	for name, test := range map[string]struct {
		obj, old runtime.Object // old is nil on creation
		want     []string
	}{
		"a Role":                  {obj: roleOf(get)},
		"a Role without rules":    {obj: roleOf()},
		"a Role for a URL":        {obj: roleOf(url), want: []string{`rules[0].nonResourceURLs: Invalid value: ["/healthz"]: namespaced rules cannot apply to non-resource URLs`}},
		"a ClusterRole":           {obj: clusterRoleOf(get, url)},
		"a name with a slash":     {obj: &rbacv1.ClusterRole{Name: "a/b"}, want: []string{`metadata.name: Invalid value: "a/b": may not contain '/'`}},
		"name is not a DNS label": {obj: &rbacv1.ClusterRole{Name: "system:Masters of the universe"}},
		"empty rule": {obj: clusterRoleOf(rbacv1.PolicyRule{}), want: []string{
			"rules[0].verbs: Required value: verbs must contain at least one value",
			"rules[0].apiGroups: Required value: resource rules must supply at least one api group",
			"rules[0].resources: Required value: resource rules must supply at least one resource",
		}},
		"a rule for a URL and a resource": {obj: clusterRoleOf(get, both), want: []string{
			`rules[1].nonResourceURLs: Invalid value: ["/healthz"]: rules cannot apply to both regular resources and non-resource URLs`,
		}},
		"aggregation":                        {obj: aggregated(labelled("a", "b"))},
		"aggregation without selectors":      {obj: aggregated(), want: []string{"aggregationRule.clusterRoleSelectors: Required value: at least one clusterRoleSelector required if aggregationRule is non-nil"}},
		"aggregation with an empty selector": {obj: aggregated(metav1.LabelSelector{})},
		"aggregation with an invalid label key": {obj: aggregated(labelled("a b", "c")), want: []string{
			`aggregationRule.clusterRoleSelectors[0].matchLabels: Invalid value: "a b": name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')`,
			`aggregationRule.clusterRoleSelectors[0]: Invalid value: null: invalid label selector.`,
		}},
		"a RoleBinding to a Role":               {obj: binding(to("Role", "r"), ada, robot)},
		"a RoleBinding to a ClusterRole":        {obj: binding(to("ClusterRole", "r"))},
		"a ClusterRoleBinding to a Role":        {obj: clusterBinding(to("Role", "r")), want: []string{`roleRef.kind: Unsupported value: "Role": supported values: "ClusterRole"`}},
		"a ClusterRoleBinding":                  {obj: clusterBinding(to("ClusterRole", "r"), ada)},
		"a service account without a namespace": {obj: clusterBinding(to("ClusterRole", "r"), robot), want: []string{"subjects[0].namespace: Required value"}},
		"empty roleRef": {obj: binding(rbacv1.RoleRef{}), want: []string{
			`roleRef.apiGroup: Unsupported value: "": supported values: "rbac.authorization.k8s.io"`,
			`roleRef.kind: Unsupported value: "": supported values: "Role", "ClusterRole"`,
			"roleRef.name: Required value",
		}},
		"subjects with a missing kind, a wrong group and no names": {obj: binding(to("Role", "r"), rbacv1.Subject{}, rbacv1.Subject{Kind: "Group", APIGroup: "apps"}), want: []string{
			"subjects[0].name: Required value",
			`subjects[0].kind: Unsupported value: "": supported values: "ServiceAccount", "User", "Group"`,
			"subjects[1].name: Required value",
			`subjects[1].apiGroup: Unsupported value: "apps": supported values: "rbac.authorization.k8s.io"`,
		}},
		"rules changed":    {obj: roleOf(get), old: roleOf()},
		"subjects changed": {obj: binding(to("Role", "r"), ada), old: binding(to("Role", "r"), robot)},
		"RoleBinding roleRef changed": {obj: binding(to("Role", "r"), ada), old: binding(to("Role", "other"), ada), want: []string{
			`roleRef: Invalid value: {"APIGroup":"rbac.authorization.k8s.io","Kind":"Role","Name":"r"}: field is immutable`,
		}},
		"ClusterRoleBinding roleRef changed": {obj: clusterBinding(to("ClusterRole", "r")), old: clusterBinding(to("ClusterRole", "other")), want: []string{
			`roleRef: Invalid value: {"APIGroup":"rbac.authorization.k8s.io","Kind":"ClusterRole","Name":"r"}: field is immutable`,
		}},
		"unchanged invalid selector value": {obj: aggregated(valueIn("a", "-b")), old: aggregated(valueIn("a", "-b")), want: []string{
			`aggregationRule.clusterRoleSelectors[0]: Invalid value: null: invalid label selector.`,
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkErrors(t, test.want, validate(test.obj, test.old), upstreamErrors(t, test.obj, test.old))
		})
	}
}

func TestValidationMatchesUpstream(t *testing.T) {
	t.Parallel()
	forRandomObjects(t, func(t *testing.T, obj, old runtime.Object) {
		if diff := cmp.Diff(describe(upstreamErrors(t, obj, old)), describe(validate(obj, old))); diff != "" {
			t.Errorf("not upstream's errors (-upstream +got):\n%s", diff)
		}
	})
}
