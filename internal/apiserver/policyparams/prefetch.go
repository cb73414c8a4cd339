// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package policyparams

import (
	"cmp"
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
)

// Prefetch returns a step that must precede the plugins, or nil if none reads parameters. It starts the watches of all bindings that
// match a request. The plugins read the parameters of one binding after another, and would otherwise wait for each list in turn.
func (i *Initializer) Prefetch() admission.Interface {
	if len(i.plugins) == 0 {
		return nil
	}
	return prefetch{i}
}

// prefetch neither changes nor refuses a request. The plugins meet the same errors, and report them.
type prefetch struct{ *Initializer }

// Handles implements admission.Interface.
func (p prefetch) Handles(admission.Operation) bool {
	return slices.ContainsFunc(p.plugins, func(plugin factory) bool { return plugin.used.Load() })
}

// Admit implements admission.MutationInterface.
func (p prefetch) Admit(_ context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if matched := p.match(a, o); len(matched) > 1 {
		go p.start(matched, a.GetNamespace())
	}
	return nil
}

func (p prefetch) match(a admission.Attributes, o admission.ObjectInterfaces) (matched []boundPolicy) {
	matcher := generic.NewPolicyMatcher(matching.NewMatcher(p.informers.Core().V1().Namespaces().Lister(), p.client))
	for _, plugin := range p.plugins {
		if !plugin.used.Load() {
			continue // the host may not serve its policies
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

// start resolves each paramRef as generic.CollectParams does.
func (p prefetch) start(matched []boundPolicy, namespace string) {
	for _, b := range matched {
		kind, ref := b.policy.GetParamKind(), b.binding.GetParamRef()
		resource, found := p.watches.kinds.find(kind)
		selector, err := metav1.LabelSelectorAsSelector(ref.Selector)
		if !found || err != nil {
			continue
		}
		version := schema.FromAPIVersionAndKind(kind.APIVersion, kind.Kind).GroupVersion()
		r := reference{resource: version.WithResource(resource.Name), namespace: ref.Namespace, name: ref.Name, selector: selector.String()}
		if resource.Namespaced {
			r.namespace = cmp.Or(ref.Namespace, namespace)
		}
		if resource.Namespaced == (r.namespace != "") {
			p.watches.use(r)
		}
	}
}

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
