// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package policyparams

import (
	"cmp"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/utils/ptr"
)

// boundPolicy is a binding with parameters, and its policy.
type boundPolicy struct {
	object  metav1.Object
	policy  generic.PolicyAccessor
	binding generic.BindingAccessor
	// A binding that neither mutates nor denies only warns or audits.
	mutating, denies bool
}

// failsOpen reports whether an error makes the plugin admit what the binding would change or refuse.
func (b boundPolicy) failsOpen() bool {
	return (b.mutating || b.denies) && ptr.Deref(b.policy.GetFailurePolicy(), admissionregistrationv1.Fail) == admissionregistrationv1.Ignore
}

// match returns the bindings with parameters that apply to a request.
func (i *Initializer) match(a admission.Attributes, o admission.ObjectInterfaces) (matched []boundPolicy) {
	matcher := generic.NewPolicyMatcher(matching.NewMatcher(i.informers.Core().V1().Namespaces().Lister(), i.client))
	for _, plugin := range i.plugins {
		if !plugin.used.Load() {
			continue // the host may not serve its policies
		}
		if plugin.mutating && a.GetOperation() == admission.Delete {
			continue // the plugin ignores deletions
		}
		for _, b := range plugin.boundPolicies() {
			matches, _, _, err := matcher.DefinitionMatches(a, o, b.policy)
			if matches {
				matches, err = matcher.BindingMatches(a, o, b.binding)
			}
			if err != nil {
				return matched // each further binding would ask the host for the missing namespace
			}
			if matches {
				matched = append(matched, b)
			}
		}
	}
	return matched
}

// resolve returns the parameters of a binding for a request in the namespace, as generic.CollectParams finds them.
func (i *Initializer) resolve(b boundPolicy, namespace string) (_ reference, found bool) {
	kind, ref := b.policy.GetParamKind(), b.binding.GetParamRef()
	resource, found := i.watches.kinds.find(kind)
	selector, err := metav1.LabelSelectorAsSelector(ref.Selector)
	if !found || err != nil {
		return reference{}, false
	}
	version := schema.FromAPIVersionAndKind(kind.APIVersion, kind.Kind).GroupVersion()
	r := reference{resource: version.WithResource(resource.Name), namespace: ref.Namespace, name: ref.Name, selector: selector.String()}
	if resource.Namespaced {
		r.namespace = cmp.Or(ref.Namespace, namespace)
	}
	return r, resource.Namespaced == (r.namespace != "")
}

// boundPolicies returns the plugin's bindings that have parameters.
func (f factory) boundPolicies() (bound []boundPolicy) {
	add := func(b boundPolicy) {
		if b.policy.GetParamKind() != nil && b.binding.GetParamRef() != nil {
			bound = append(bound, b)
		}
	}
	// Listing from a cache does not fail.
	cached := f.Admissionregistration().V1()
	if f.mutating {
		policies := cached.MutatingAdmissionPolicies().Lister()
		bindings, _ := cached.MutatingAdmissionPolicyBindings().Lister().List(labels.Everything())
		for _, binding := range bindings {
			if policy, err := policies.Get(binding.Spec.PolicyName); err == nil {
				add(boundPolicy{
					object: policy, mutating: true,
					policy: mutating.NewMutatingAdmissionPolicyAccessor(policy), binding: mutating.NewMutatingAdmissionPolicyBindingAccessor(binding),
				})
			}
		}
		return bound
	}
	policies := cached.ValidatingAdmissionPolicies().Lister()
	bindings, _ := cached.ValidatingAdmissionPolicyBindings().Lister().List(labels.Everything())
	for _, binding := range bindings {
		if policy, err := policies.Get(binding.Spec.PolicyName); err == nil {
			add(boundPolicy{
				object: policy, denies: slices.Contains(binding.Spec.ValidationActions, admissionregistrationv1.Deny),
				policy: validating.NewValidatingAdmissionPolicyAccessor(policy), binding: validating.NewValidatingAdmissionPolicyBindingAccessor(binding),
			})
		}
	}
	return bound
}
