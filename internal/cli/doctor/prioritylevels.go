// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/apis/flowcontrol/bootstrap"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
)

// priorityLevels checks that Pinnace's own requests do not queue behind those that it is serving.
func priorityLevels(ctx context.Context, insp *inspection) ([]Finding, error) {
	namespace, name, known := strings.Cut(insp.account, ":")
	if !known || insp.Server.isCustom() {
		return nil, nil
	}
	var schemas flowcontrolv1.FlowSchemaList
	_, err := insp.read(ctx, "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas", &schemas)
	if apierrors.IsNotFound(err) {
		return nil, nil // a test server has no priority levels
	}
	if err != nil {
		return nil, err
	}
	needs := map[string]schema.GroupResource{"reviews": {Group: authorizationv1.GroupName, Resource: "subjectaccessreviews"}}
	if len(insp.newestPod(ctx).listFlag("--daemonset-namespaces")) > 0 {
		needs["projection"] = schema.GroupResource{Group: appsv1.GroupName, Resource: "daemonsets"}
	}
	var resources, files []string
	for file, resource := range needs {
		if !slices.ContainsFunc(schemas.Items, func(s flowcontrolv1.FlowSchema) bool { return separates(s, namespace, name, resource) }) {
			resources = append(resources, resource.Resource)
			files = append(files, "-f artifacts/components/priority-levels/"+file+".yaml")
		}
	}
	if len(resources) == 0 {
		return []Finding{{Status: OK, Message: "Pinnace's requests have their own priority levels"}}, nil
	}
	slices.Sort(resources)
	slices.Sort(files)
	finding := Finding{
		Status: Warning,
		Message: fmt.Sprintf("service account %s has no priority level of its own for %s, so a burst of requests can fail, and stall other service accounts",
			insp.account, joinNames(resources)),
		Remedy:  "upgrade the Helm release with priorityLevels.enabled=true, or have an administrator apply the levels",
		Command: "kubectl apply " + strings.Join(files, " "),
	}
	if insp.account != "pinnace-system:pinnace" {
		finding.Remedy += " of artifacts/components/priority-levels, adapted to that account"
		finding.Command = ""
	}
	return []Finding{insp.withHelm(finding, "install the levels", "--set=priorityLevels.enabled=true")}, nil
}

// separates reports whether a FlowSchema moves the account's writes of a resource out of the levels in which its clients wait.
func separates(s flowcontrolv1.FlowSchema, namespace, name string, resource schema.GroupResource) bool {
	dangling := slices.ContainsFunc(s.Status.Conditions, func(c flowcontrolv1.FlowSchemaCondition) bool {
		return c.Type == flowcontrolv1.FlowSchemaConditionDangling && c.Status == flowcontrolv1.ConditionTrue
	})
	shared := slices.ContainsFunc(bootstrap.SuggestedPriorityLevelConfigurations, func(level *flowcontrolv1.PriorityLevelConfiguration) bool {
		return level.Name == s.Spec.PriorityLevelConfiguration.Name
	})
	if dangling || shared || s.Spec.MatchingPrecedence >= bootstrap.SuggestedFlowSchemaServiceAccounts.Spec.MatchingPrecedence {
		return false
	}
	has := func(list []string, value string) bool {
		return slices.Contains(list, value) || slices.Contains(list, "*")
	}
	isAccount := func(subject flowcontrolv1.Subject) bool {
		if account := subject.ServiceAccount; account != nil {
			return account.Namespace == namespace && has([]string{account.Name}, name)
		}
		return (subject.User != nil && subject.User.Name == serviceaccount.MakeUsername(namespace, name)) ||
			(subject.Group != nil && subject.Group.Name == serviceaccount.MakeNamespaceGroupName(namespace))
	}
	coversResource := func(rule flowcontrolv1.ResourcePolicyRule) bool {
		return has(rule.APIGroups, resource.Group) && has(rule.Resources, resource.Resource) && has(rule.Verbs, "create")
	}
	return slices.ContainsFunc(s.Spec.Rules, func(rule flowcontrolv1.PolicyRulesWithSubjects) bool {
		return slices.ContainsFunc(rule.Subjects, isAccount) && slices.ContainsFunc(rule.ResourceRules, coversResource)
	})
}
