// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
)

// maxParameterNamespaces is the most namespaces for which a remedy suggests separate Roles.
const maxParameterNamespaces = 5

// reviewParameters returns the permissions that the server lacks for the parameters that a binding selects.
func (insp *inspection) reviewParameters(
	ctx context.Context, p admissionPolicy, b policyBinding, params metav1.APIResource, requests []admittedRequest,
) (missingPermissions, error) {
	ref := b.Spec.ParamRef
	need := permission{group: params.Group, resource: params.Name, namespace: ref.Namespace, name: ref.Name, verbs: []string{"list", "watch"}}
	if ref.Name != "" { // admission gets a named parameter that is not in its cache
		need.verbs = []string{"get", "list", "watch"}
	}
	missing, err := insp.reviewAccess(ctx, []permission{need})
	if err != nil || len(missing) == 0 || !params.Namespaced || ref.Namespace != "" {
		return missing, err
	}
	// The deletion of a namespace can remove its RoleBinding first, and would then never finish.
	if slices.ContainsFunc(requests, admittedRequest.isPartOfDeletion) {
		return missing, nil
	}
	// The parameters are in the namespace of each request, so Roles suffice if the policy applies to only some namespaces.
	namespaces, limited := insp.selectedNamespaces(ctx, p.Spec.MatchConstraints.NamespaceSelector, b.Spec.MatchResources.NamespaceSelector)
	if !limited {
		return missing, nil
	}
	var needs []permission
	for _, namespace := range namespaces {
		need.namespace = namespace
		needs = append(needs, need)
	}
	perNamespace, err := insp.reviewAccess(ctx, needs)
	if len(perNamespace) > maxParameterNamespaces {
		return missing, nil
	}
	return perNamespace, err
}

// isPartOfDeletion reports whether deleting an object can need this request. Finalizers are removed by updates.
func (r admittedRequest) isPartOfDeletion() bool {
	return r.operation == admission.Delete || r.operation == admission.Update
}

// selectedNamespaces returns the namespaces that match all selectors. limited is false if those also select a new namespace without
// labels, or if the namespaces are unknown.
func (insp *inspection) selectedNamespaces(ctx context.Context, selectors ...*metav1.LabelSelector) (names []string, limited bool) {
	var all metav1.LabelSelector
	for _, s := range selectors {
		if s == nil {
			continue
		}
		all.MatchExpressions = append(all.MatchExpressions, s.MatchExpressions...)
		for key, value := range s.MatchLabels {
			all.MatchExpressions = append(all.MatchExpressions,
				metav1.LabelSelectorRequirement{Key: key, Operator: metav1.LabelSelectorOpIn, Values: []string{value}})
		}
	}
	selector, err := metav1.LabelSelectorAsSelector(&all)
	if err != nil || selector.Matches(labels.Set{}) {
		return nil, false
	}
	list, err := insp.Kube.CoreV1().Namespaces().List(ctx, metav1.ListOptions{LabelSelector: selector.String()})
	if err != nil {
		return nil, false
	}
	for _, namespace := range list.Items {
		names = append(names, namespace.Name)
	}
	return names, true
}

// unreadableParameters returns the finding for a policy whose parameters the server may not read. enforced is true if an
// affected binding denies or mutates.
func (insp *inspection) unreadableParameters(p admissionPolicy, requests []admittedRequest, missing missingPermissions, enforced bool) Finding {
	onlyGet := slices.Equal(missing.verbs(), []string{"get"})
	outsidePKI := slices.ContainsFunc(requests, func(r admittedRequest) bool { return !r.pki })
	if enforced && outsidePKI && !onlyGet {
		p.Spec.FailurePolicy = admissionregistrationv1.Fail // a missing permission is no failure to ignore
	}
	var objects, entries, commands []string
	for _, m := range missing {
		objects = appendNew(objects, describeParameters(m))
		entries = appendNew(entries, chartEntry(m))
		commands = appendNew(commands, insp.grantCommand(p, m))
	}
	reason := fmt.Sprintf("service account %s may not %s its parameters, %s",
		insp.account, strings.Join(missing.verbs(), ", "), summarizeNames(objects))
	finding := p.failure(requests, reason)
	if onlyGet {
		finding.Status = Warning
		finding.Message += ", but only while a parameter does not exist"
	}
	finding.Remedy = "grant the permission with RBAC"
	if !insp.Server.isCustom() {
		finding.Remedy = "add " + strings.Join(entries, ", ") + " to the chart's policyParameters, or " + finding.Remedy
	}
	if !slices.Contains(commands, "") {
		finding.Command = strings.Join(commands, " && ")
	}
	return finding
}

// describeParameters quotes the name, because a paramRef's name can contain almost any character.
func describeParameters(p permission) string {
	out := schema.GroupResource{Group: p.group, Resource: p.resource}.String()
	if p.name != "" {
		out += " " + strconv.Quote(p.name)
	}
	if p.namespace == "" {
		return out + " cluster-wide"
	}
	return out + " in namespace " + strconv.Quote(p.namespace)
}

// chartEntry returns an element of the chart's policyParameters. The quotes keep YAML from reading a name as a number or a boolean.
func chartEntry(p permission) string {
	var fields []string
	for _, field := range [][2]string{{"apiGroup", p.group}, {"resource", p.resource}, {"namespace", p.namespace}, {"name", p.name}} {
		if field[1] != "" {
			fields = append(fields, fmt.Sprintf("%s: %q", field[0], field[1]))
		}
	}
	return "{" + strings.Join(fields, ", ") + "}"
}

// literalWord matches text that a shell and kubectl take literally.
var literalWord = regexp.MustCompile(`^[\w.:-]*$`)

// grantCommand returns a command that lets the server read a policy's parameters, or "" if a name cannot be used in one.
func (insp *inspection) grantCommand(policy admissionPolicy, p permission) string {
	resource := schema.GroupResource{Group: p.group, Resource: p.resource}.String()
	role := insp.Service.Name + ":" + policy.Name + ":" + resource
	rule := "--verb=get,list,watch --resource=" + resource
	if p.name != "" {
		role += ":" + p.name
		rule += " --resource-name=" + p.name
	}
	if !literalWord.MatchString(role + p.namespace + insp.account) {
		return ""
	}
	create := "kubectl create"
	kind := "clusterrole"
	if p.namespace != "" {
		create = "kubectl --namespace=" + p.namespace + " create"
		kind = "role"
	}
	return fmt.Sprintf("%[1]s %[2]s %[3]s %[4]s && %[1]s %[2]sbinding %[3]s --%[2]s=%[3]s --serviceaccount=%[5]s",
		create, kind, role, rule, insp.account)
}
