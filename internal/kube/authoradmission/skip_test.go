// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authoradmission

import (
	"slices"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	mutatingpolicy "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	validatingpolicy "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestMayDependOnUser(t *testing.T) {
	for expression, want := range map[string]bool{
		`"developers" in request.userInfo.groups`:                true,
		`request.?userInfo.username == "ada"`:                    true,
		`dyn(request)["userInfo"].username == "ada"`:             true,
		`request.namespace == "a" || request.userInfo.uid == ""`: true,
		`authorizer.requestResource.check("escalate").allowed()`: true,
		`request.dryRun`: true,
		`request.operation == "CREATE" && request.namespace != "kube-system"`:    false,
		`object.spec.template.spec.containers.all(c, has(c.resources.requests))`: false,
	} {
		for part, got := range map[string]bool{
			"match condition": MayDependOnUser([]admissionregistrationv1.MatchCondition{{Expression: expression}}, nil, nil, nil),
			"variable":        MayDependOnUser(nil, []admissionregistrationv1.Variable{{Expression: expression}}, nil, nil),
			"validation":      MayDependOnUser(nil, nil, []admissionregistrationv1.Validation{{Expression: expression}}, nil),
			"JSON patch": MayDependOnUser(nil, nil, nil,
				[]admissionregistrationv1.Mutation{{JSONPatch: &admissionregistrationv1.JSONPatch{Expression: expression}}}),
			"apply configuration": MayDependOnUser(nil, nil, nil,
				[]admissionregistrationv1.Mutation{{ApplyConfiguration: &admissionregistrationv1.ApplyConfiguration{Expression: expression}}}),
		} {
			if got != want {
				t.Errorf("%s %s: got %t, want %t", part, expression, got, want)
			}
		}
	}
}

func TestOptionalPolicies(t *testing.T) {
	const parameters = "paramKind: {kind: ConfigMap}, "
	rules := func(groups, resources string) string {
		return "matchConstraints: {resourceRules: [{apiGroups: [" + groups + "], resources: [" + resources + "]}]}"
	}
	exemptions := Exemptions{Served: []schema.GroupResource{{Group: "apps.pinnace.dev", Resource: "daemonsets"}}}
	for spec, want := range map[string]bool{
		parameters + rules("apps, batch", `"*"`):                                      true,
		parameters + rules(`"*"`, "pods"):                                             true,
		parameters + rules(`"*"`, "daemonsets"):                                       false,
		parameters + rules("apps, apps.pinnace.dev", "daemonsets/status"):             false,
		parameters + rules("apps", `"*"`) + ", variables: [{expression: authorizer}]": false,
		rules("apps", `"*"`):                                                          false,
	} {
		validating, mutating := &validatingpolicy.Policy{}, &mutatingpolicy.Policy{}
		for _, policy := range []metav1.Object{validating, mutating} {
			require.NoError(t, yaml.UnmarshalStrict([]byte("spec: {failurePolicy: Fail, "+spec+"}"), policy))
			_, err := exemptions.transformPolicy(policy)
			require.NoError(t, err)
		}
		got := []bool{IsOptional(validating), IsOptional(mutating), *validating.Spec.FailurePolicy == "Ignore", *mutating.Spec.FailurePolicy == "Ignore"}
		if slices.Contains(got, !want) {
			t.Errorf("%s: got %v, want all %t", spec, got, want)
		}
	}
}
