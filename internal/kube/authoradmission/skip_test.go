// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authoradmission

import (
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
)

func TestMayDependOnUser(t *testing.T) {
	type spec = admissionregistrationv1.ValidatingAdmissionPolicySpec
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
		for _, policy := range []spec{
			{MatchConditions: []admissionregistrationv1.MatchCondition{{Expression: expression}}},
			{Variables: []admissionregistrationv1.Variable{{Expression: expression}}},
			{Validations: []admissionregistrationv1.Validation{{Expression: expression}}},
		} {
			if got := MayDependOnUser(policy); got != want {
				t.Errorf("%+v: got %t, want %t", policy, got, want)
			}
		}
	}
}
