// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/predicates/rules"
	"k8s.io/utils/ptr"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// admittedRequest describes requests that pass the server's admission.
type admittedRequest struct {
	resource    schema.GroupVersionResource
	subresource string
	operation   admission.Operation
	namespaced  bool
	// pki is true for the group that has the revocations.
	pki bool
	// versions are all versions that serve the resource.
	versions []string
}

// admittedRequests returns one entry for each operation of each resource that has an APIService, available or not.
func (insp *inspection) admittedRequests(ctx context.Context) ([]admittedRequest, error) {
	groups, err := insp.groups(ctx)
	if err != nil {
		return nil, err
	}
	services, err := insp.ownAPIServices(ctx)
	if err != nil {
		return nil, err
	}
	var out []admittedRequest
	for _, g := range groups {
		if !slices.ContainsFunc(services, func(s apiService) bool { return s.groupVersion() == g.servedAs }) {
			continue
		}
		var versions []string
		for _, version := range g.ServedVersions() {
			versions = append(versions, version.Name)
		}
		for _, r := range g.Resources {
			for _, endpoint := range append([]resource.Subresource{{Verbs: r.Verbs}}, r.Subresources...) {
				for _, operation := range operationsOf(endpoint) {
					out = append(out, admittedRequest{
						resource: g.servedAs.WithResource(r.Plural), subresource: endpoint.Name,
						operation: operation, namespaced: r.Namespaced, versions: versions, pki: g.Name == pkiv1alpha1.GroupName,
					})
				}
			}
		}
	}
	return out, nil
}

// nativeDaemonSetRequests returns the requests that projection admits in an author's name.
func nativeDaemonSetRequests() (out []admittedRequest) {
	for _, operation := range []admission.Operation{admission.Create, admission.Update, admission.Delete} {
		out = append(out, admittedRequest{
			resource: appsv1.SchemeGroupVersion.WithResource("daemonsets"), operation: operation, namespaced: true, versions: []string{"v1"},
		})
	}
	return out
}

func operationsOf(endpoint resource.Subresource) (operations []admission.Operation) {
	if endpoint.Options != "" { // a stream
		return []admission.Operation{admission.Connect}
	}
	for _, verb := range endpoint.Verbs {
		switch verb {
		case "create":
			operations = appendNew(operations, admission.Create)
		case "update", "patch":
			operations = appendNew(operations, admission.Update)
		case "delete", "deletecollection":
			operations = appendNew(operations, admission.Delete)
		}
	}
	return operations
}

// matching returns the requests that can match all of the criteria. It ignores label selectors, because labels can change at any time.
func matching(requests []admittedRequest, criteria ...admissionregistrationv1.MatchResources) []admittedRequest {
	names := []string{""} // "" stands for any name that no rule lists
	for _, c := range criteria {
		for _, rule := range c.ResourceRules {
			names = append(names, rule.ResourceNames...)
		}
	}
	return slices.DeleteFunc(slices.Clone(requests), func(r admittedRequest) bool {
		return !slices.ContainsFunc(names, func(name string) bool { return r.matchesAll(criteria, name) })
	})
}

// matchesAll follows k8s.io/apiserver/pkg/admission/plugin/policy/matching, for a request about the named object.
func (r admittedRequest) matchesAll(criteria []admissionregistrationv1.MatchResources, name string) bool {
	for _, c := range criteria {
		versions := r.versions
		if ptr.Deref(c.MatchPolicy, admissionregistrationv1.Equivalent) == admissionregistrationv1.Exact {
			versions = []string{r.resource.Version}
		}
		included := len(c.ResourceRules) == 0 || r.matchesRule(c.ResourceRules, versions, name)
		if !included || r.matchesRule(c.ExcludeResourceRules, versions, name) {
			return false
		}
	}
	return true
}

func (r admittedRequest) matchesRule(list []admissionregistrationv1.NamedRuleWithOperations, versions []string, name string) bool {
	namespace := metav1.NamespaceNone
	if r.namespaced {
		namespace = metav1.NamespaceDefault
	}
	for _, version := range versions {
		attributes := admission.NewAttributesRecord(nil, nil, schema.GroupVersionKind{}, namespace, name,
			r.resource.GroupResource().WithVersion(version), r.subresource, r.operation, nil, false, nil)
		for _, rule := range list {
			matcher := rules.Matcher{Rule: rule.RuleWithOperations, Attr: attributes}
			if matcher.Matches() && (len(rule.ResourceNames) == 0 || slices.Contains(rule.ResourceNames, name)) {
				return true
			}
		}
	}
	return false
}

// describeRequests names the resources of the requests.
func describeRequests(requests []admittedRequest) string {
	var names []string
	for _, r := range requests {
		names = appendNew(names, r.resource.GroupResource().String())
	}
	return summarizeNames(names)
}
