// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package policyparams

import (
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
)

type boundPolicy struct {
	policy  generic.PolicyAccessor
	binding generic.BindingAccessor
}

// boundPolicies returns the plugin's bindings that have parameters.
func (f factory) boundPolicies() (bound []boundPolicy) {
	add := func(policy generic.PolicyAccessor, binding generic.BindingAccessor) {
		if policy.GetParamKind() != nil && binding.GetParamRef() != nil {
			bound = append(bound, boundPolicy{policy, binding})
		}
	}
	// Listing from a cache does not fail.
	cached := f.Admissionregistration().V1()
	if f.mutating {
		policies := cached.MutatingAdmissionPolicies().Lister()
		bindings, _ := cached.MutatingAdmissionPolicyBindings().Lister().List(labels.Everything())
		for _, binding := range bindings {
			if policy, err := policies.Get(binding.Spec.PolicyName); err == nil {
				add(mutating.NewMutatingAdmissionPolicyAccessor(policy), mutating.NewMutatingAdmissionPolicyBindingAccessor(binding))
			}
		}
		return bound
	}
	policies := cached.ValidatingAdmissionPolicies().Lister()
	bindings, _ := cached.ValidatingAdmissionPolicyBindings().Lister().List(labels.Everything())
	for _, binding := range bindings {
		if policy, err := policies.Get(binding.Spec.PolicyName); err == nil {
			add(validating.NewValidatingAdmissionPolicyAccessor(policy), validating.NewValidatingAdmissionPolicyBindingAccessor(binding))
		}
	}
	return bound
}
