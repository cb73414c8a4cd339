// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authoradmission

import (
	"regexp"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
)

// The plugins cannot skip a policy or a webhook for one request. So these functions change the cached objects to leave out the
// group apps, which the server admits for no other purpose.

var (
	// sameForPinnace matches the fields of a request that do not depend on who sends it.
	sameForPinnace = regexp.MustCompile(`\brequest\.(name|namespace|operation|kind|resource|subResource|requestKind|requestResource|requestSubResource)\b`)
	aboutRequest   = regexp.MustCompile(`\b(request|authorizer)\b`)
)

// MayDependOnUser reports whether a policy can give the author another verdict than it has given Pinnace in the cluster.
func MayDependOnUser(spec admissionregistrationv1.ValidatingAdmissionPolicySpec) bool {
	var expressions []string
	for _, condition := range spec.MatchConditions {
		expressions = append(expressions, condition.Expression)
	}
	for _, variable := range spec.Variables {
		expressions = append(expressions, variable.Expression)
	}
	for _, validation := range spec.Validations {
		expressions = append(expressions, validation.Expression)
	}
	return slices.ContainsFunc(expressions, func(expression string) bool {
		return aboutRequest.MatchString(sameForPinnace.ReplaceAllString(expression, ""))
	})
}

// skipPolicyAboutContent spares Pinnace the permission to read the parameters of a policy that the cluster has evaluated already.
func skipPolicyAboutContent(obj any) (any, error) {
	policy, ok := obj.(*admissionregistrationv1.ValidatingAdmissionPolicy)
	if !ok || policy.Spec.MatchConstraints == nil || MayDependOnUser(policy.Spec) {
		return obj, nil
	}
	var native admissionregistrationv1.NamedRuleWithOperations
	native.Operations = []admissionregistrationv1.OperationType{admissionregistrationv1.OperationAll}
	native.Rule = admissionregistrationv1.Rule{APIGroups: []string{appsv1.GroupName}, APIVersions: []string{"*"}, Resources: []string{"*"}}
	policy.Spec.MatchConstraints.ExcludeResourceRules = append(policy.Spec.MatchConstraints.ExcludeResourceRules, native)
	return policy, nil
}

func (c Config) skipExemptWebhooks(obj any) (any, error) {
	configuration, ok := obj.(*admissionregistrationv1.ValidatingWebhookConfiguration)
	if !ok {
		return obj, nil
	}
	notNative := admissionregistrationv1.MatchCondition{Name: "pinnace.dev/exempt", Expression: "request.resource.group != 'apps'"}
	for i, webhook := range configuration.Webhooks {
		if slices.Contains(c.ExemptWebhooks, webhook.Name) {
			configuration.Webhooks[i].MatchConditions = append(webhook.MatchConditions, notNative)
		}
	}
	return configuration, nil
}
