// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package policyparams

import (
	"strconv"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"
)

// policiesUsing returns the quoted names of the plugin's policies that a binding connects to the referenced parameters.
func (f factory) policiesUsing(r reference) []string {
	names := sets.New[string]()
	add := func(policy string, kind *admissionregistrationv1.ParamKind, ref *admissionregistrationv1.ParamRef) {
		if kind != nil && ref != nil && kind.APIVersion == r.resource.GroupVersion().String() && r.resultsFrom(ref) {
			names.Insert(strconv.Quote(policy))
		}
	}
	// Listing from a cache does not fail.
	cached := f.Admissionregistration().V1()
	if f.mutating {
		bindings, _ := cached.MutatingAdmissionPolicyBindings().Lister().List(labels.Everything())
		for _, binding := range bindings {
			if policy, err := cached.MutatingAdmissionPolicies().Lister().Get(binding.Spec.PolicyName); err == nil {
				add(policy.Name, policy.Spec.ParamKind, binding.Spec.ParamRef)
			}
		}
		return sets.List(names)
	}
	bindings, _ := cached.ValidatingAdmissionPolicyBindings().Lister().List(labels.Everything())
	for _, binding := range bindings {
		if policy, err := cached.ValidatingAdmissionPolicies().Lister().Get(binding.Spec.PolicyName); err == nil {
			add(policy.Name, policy.Spec.ParamKind, binding.Spec.ParamRef)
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
