// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package policyparams

import (
	"strconv"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"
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

// policiesUsing returns the quoted names of the plugin's policies that a binding connects to the referenced parameters.
func (f factory) policiesUsing(r reference) []string {
	names := sets.New[string]()
	for _, b := range f.boundPolicies() {
		if b.policy.GetParamKind().APIVersion == r.resource.GroupVersion().String() && r.resultsFrom(b.binding.GetParamRef()) {
			names.Insert(strconv.Quote(b.policy.GetName()))
		}
	}
	return sets.List(names)
}

// resultsFrom reports whether a request can resolve a binding's paramRef to r.
func (r reference) resultsFrom(ref *admissionregistrationv1.ParamRef) bool {
	if ref.Namespace != "" && ref.Namespace != r.namespace {
		return false
	}
	selector, err := metav1.LabelSelectorAsSelector(ref.Selector)
	return err == nil && ref.Name == r.name && selector.String() == r.selector
}
