// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authoradmission

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	mutatingpolicy "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	validatingpolicy "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	mutatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/mutating"
	validatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"
	"k8s.io/apiserver/pkg/features"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"
)

// optionalAnnotation marks a cached policy that may be skipped.
const optionalAnnotation = "pinnace.dev/left-to-cluster"

// Exemptions leaves rules for apps/v1 to the cluster, which applies them to the copy. The plugins cannot skip a policy or a
// webhook for one request, so it changes their cached objects.
type Exemptions struct {
	// Names has the webhooks and policies that Pinnace never applies to apps/v1.
	Names []string
	// Served has the server's own resources, for which every rule stays as it is.
	Served []schema.GroupResource
	// TransformWebhooks is what the informers of the webhooks do already. It can be nil.
	TransformWebhooks cache.TransformFunc
}

// Apply must precede the start of the informers.
func (e Exemptions) Apply(factory informers.SharedInformerFactory, plugins Plugins) error {
	cached := factory.Admissionregistration().V1()
	var errs []error
	for _, plugin := range plugins {
		switch plugin.(type) {
		case *mutatingpolicy.Plugin:
			if utilfeature.DefaultFeatureGate.Enabled(features.MutatingAdmissionPolicy) {
				errs = append(errs, cached.MutatingAdmissionPolicies().Informer().SetTransform(e.transformPolicy))
			}
		case *validatingpolicy.Plugin:
			errs = append(errs, cached.ValidatingAdmissionPolicies().Informer().SetTransform(e.transformPolicy))
		case *mutatingwebhook.Plugin:
			errs = append(errs, cached.MutatingWebhookConfigurations().Informer().SetTransform(e.transformWebhooks))
		case *validatingwebhook.Plugin:
			errs = append(errs, cached.ValidatingWebhookConfigurations().Informer().SetTransform(e.transformWebhooks))
		}
	}
	return errors.Join(errs...)
}

func (e Exemptions) transformWebhooks(obj any) (any, error) {
	switch configuration := obj.(type) {
	case *admissionregistrationv1.MutatingWebhookConfiguration:
		for i, webhook := range configuration.Webhooks {
			configuration.Webhooks[i].MatchConditions = e.matchConditions(webhook.Name, webhook.MatchConditions)
		}
	case *admissionregistrationv1.ValidatingWebhookConfiguration:
		for i, webhook := range configuration.Webhooks {
			configuration.Webhooks[i].MatchConditions = e.matchConditions(webhook.Name, webhook.MatchConditions)
		}
	}
	if e.TransformWebhooks == nil {
		return obj, nil
	}
	return e.TransformWebhooks(obj)
}

func (e Exemptions) matchConditions(webhook string, own []admissionregistrationv1.MatchCondition) []admissionregistrationv1.MatchCondition {
	if !slices.Contains(e.Names, webhook) {
		return own
	}
	return append(own, admissionregistrationv1.MatchCondition{Name: "pinnace.dev/exempt", Expression: "request.resource.group != 'apps'"})
}

// transformPolicy also spares Pinnace the permission to read the parameters of a policy that ignores the user. The cluster
// applies that policy to the copy, with its real failurePolicy.
func (e Exemptions) transformPolicy(obj any) (any, error) {
	switch policy := obj.(type) {
	case *mutatingpolicy.Policy:
		spec := &policy.Spec
		e.excludeIfNamed(policy.Name, spec.MatchConstraints)
		if spec.ParamKind != nil && !e.matchesServed(spec.MatchConstraints) &&
			!MayDependOnUser(spec.MatchConditions, spec.Variables, nil, spec.Mutations) {
			spec.FailurePolicy = new(admissionregistrationv1.Ignore)
			metav1.SetMetaDataAnnotation(&policy.ObjectMeta, optionalAnnotation, "")
		}
	case *validatingpolicy.Policy:
		spec := &policy.Spec
		e.excludeIfNamed(policy.Name, spec.MatchConstraints)
		if spec.ParamKind != nil && !e.matchesServed(spec.MatchConstraints) &&
			!MayDependOnUser(spec.MatchConditions, spec.Variables, spec.Validations, nil) {
			spec.FailurePolicy = new(admissionregistrationv1.Ignore)
			metav1.SetMetaDataAnnotation(&policy.ObjectMeta, optionalAnnotation, "")
		}
	}
	return obj, nil
}

// IsOptional reports whether a cached policy is left to the cluster while Pinnace may not read its parameters.
func IsOptional(policy metav1.Object) bool {
	_, found := policy.GetAnnotations()[optionalAnnotation]
	return found
}

func (e Exemptions) excludeIfNamed(policy string, constraints *admissionregistrationv1.MatchResources) {
	if constraints == nil || !slices.Contains(e.Names, policy) {
		return
	}
	var native admissionregistrationv1.NamedRuleWithOperations
	native.Operations = []admissionregistrationv1.OperationType{admissionregistrationv1.OperationAll}
	native.Rule = admissionregistrationv1.Rule{APIGroups: []string{appsv1.GroupName}, APIVersions: []string{"*"}, Resources: []string{"*"}}
	constraints.ExcludeResourceRules = append(constraints.ExcludeResourceRules, native)
}

func (e Exemptions) matchesServed(constraints *admissionregistrationv1.MatchResources) bool {
	if constraints == nil {
		return true
	}
	lists := func(patterns []string, name string) bool {
		return slices.ContainsFunc(patterns, func(pattern string) bool {
			pattern, _, _ = strings.Cut(pattern, "/") // a subresource
			return pattern == "*" || pattern == name
		})
	}
	return slices.ContainsFunc(constraints.ResourceRules, func(rule admissionregistrationv1.NamedRuleWithOperations) bool {
		return slices.ContainsFunc(e.Served, func(served schema.GroupResource) bool {
			return lists(rule.APIGroups, served.Group) && lists(rule.Resources, served.Resource)
		})
	})
}

var (
	// sameForPinnace matches the fields of a request that do not depend on who sends it.
	sameForPinnace = regexp.MustCompile(`\brequest\.(name|namespace|operation|kind|resource|subResource|requestKind|requestResource|requestSubResource)\b`)
	aboutRequest   = regexp.MustCompile(`\b(request|authorizer)\b`)
)

// MayDependOnUser reports whether a policy with these parts can treat the author's request otherwise than Pinnace's for the same object.
func MayDependOnUser(conditions []admissionregistrationv1.MatchCondition, variables []admissionregistrationv1.Variable,
	validations []admissionregistrationv1.Validation, mutations []admissionregistrationv1.Mutation) bool {
	var expressions []string
	for _, condition := range conditions {
		expressions = append(expressions, condition.Expression)
	}
	for _, variable := range variables {
		expressions = append(expressions, variable.Expression)
	}
	for _, validation := range validations {
		expressions = append(expressions, validation.Expression)
	}
	for _, mutation := range mutations {
		if mutation.ApplyConfiguration != nil {
			expressions = append(expressions, mutation.ApplyConfiguration.Expression)
		}
		if mutation.JSONPatch != nil {
			expressions = append(expressions, mutation.JSONPatch.Expression)
		}
	}
	return slices.ContainsFunc(expressions, func(expression string) bool {
		return aboutRequest.MatchString(sameForPinnace.ReplaceAllString(expression, ""))
	})
}
