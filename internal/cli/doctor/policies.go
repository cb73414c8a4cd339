// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
)

// policies checks that the server can read the parameters of the admission policies that match its resources. It ignores match
// conditions, because admission reads the parameters before it evaluates them.
func policies(ctx context.Context, insp *inspection) ([]Finding, error) {
	requests, err := insp.admittedRequests(ctx)
	if err != nil || len(requests) == 0 {
		return nil, err
	}
	// Check the policies that could be listed, even if others could not.
	all, listErr := insp.parameterizedPolicies(ctx)
	projects := len(insp.newestPod(ctx).listFlag("--daemonset-namespaces")) > 0
	exempt := insp.newestPod(ctx).listFlag("--daemonset-exempt-webhooks")
	var out []Finding
	var readable []string
	for _, p := range all {
		matched := matching(requests, p.Spec.MatchConstraints)
		if projects && !slices.Contains(exempt, p.Name) {
			p.optional = len(matched) == 0 && !p.mayDependOnUser()
			matched = append(matched, matching(nativeDaemonSetRequests(), p.Spec.MatchConstraints)...)
		}
		if p.kind == mutatingPolicy { // the plugin ignores deletions
			matched = slices.DeleteFunc(matched, func(r admittedRequest) bool { return r.operation == admission.Delete })
		}
		if len(matched) == 0 {
			continue
		}
		findings, reads, err := insp.checkPolicy(ctx, p, matched)
		out = append(out, findings...)
		if err != nil {
			return out, err
		}
		if reads && len(findings) == 0 {
			readable = append(readable, p.String())
		}
	}
	if len(readable) > 0 {
		out = append(out, Finding{Status: OK, Message: "Pinnace may read the parameters of " + summarizeNames(readable)})
	}
	return out, listErr
}

// checkPolicy checks a policy that matches the requests. reads is true if a binding makes the server read parameters.
func (insp *inspection) checkPolicy(
	ctx context.Context, p admissionPolicy, requests []admittedRequest,
) (out []Finding, reads bool, _ error) {
	paramKind := fmt.Sprintf("paramKind %q of %q", p.Spec.ParamKind.Kind, p.Spec.ParamKind.APIVersion)
	params, err := insp.resolveKind(ctx, *p.Spec.ParamKind)
	switch {
	case errors.Is(err, errUnknownKind):
		// This fails every request that the policy matches, whatever its bindings select.
		finding := p.failure(requests, "the cluster does not serve its "+paramKind)
		finding.Remedy = "install that kind, or correct the policy, or delete its bindings"
		return []Finding{finding}, false, nil
	case ctx.Err() != nil:
		return nil, false, ctx.Err()
	case err != nil:
		return []Finding{{
			Status: Warning, Remedy: "restore the API that serves that kind, and check again",
			Message: fmt.Sprintf("%s matches %s, but the discovery of its %s fails: %q", p, describeRequests(requests), paramKind, err),
		}}, false, nil
	}
	var affected []admittedRequest
	var missing missingPermissions
	enforced := false
	for _, b := range p.bindings {
		matched := matching(requests, p.Spec.MatchConstraints, b.Spec.MatchResources)
		if b.Spec.ParamRef == nil || len(matched) == 0 {
			continue
		}
		usable, findings := p.checkScope(b, params, matched)
		out = append(out, findings...)
		if len(usable) == 0 {
			continue
		}
		if insp.account == "" {
			message := fmt.Sprintf("%s matches %s, but the account that must read its parameters is unknown", p, describeRequests(usable))
			return append(out, Finding{Status: Skipped, Message: message}), true, nil
		}
		reads = true
		denied, err := insp.reviewParameters(ctx, p, b, params, usable)
		if err != nil {
			return out, true, err
		}
		if len(denied) > 0 {
			affected = append(affected, usable...)
			missing = append(missing, denied...)
			enforced = enforced || b.enforces(p)
		}
	}
	if len(missing) > 0 {
		out = append(out, insp.unreadableParameters(p, affected, missing, enforced))
	}
	return out, reads, nil
}

// failure returns the finding for a policy that cannot be evaluated. Its validationActions make no difference.
func (p admissionPolicy) failure(requests []admittedRequest, reason string) Finding {
	message := fmt.Sprintf("%s matches %s, but %s: ", p, describeRequests(requests), reason)
	if p.optional {
		return Finding{Status: Warning, Message: message + "only the cluster applies it, to the copies, which lack their sources' tracking keys"}
	}
	if p.Spec.FailurePolicy == admissionregistrationv1.Ignore {
		return Finding{Status: Warning, Message: message + "the policy is silently not enforced for these resources"}
	}
	return Finding{Status: Problem, Message: message + "the requests that it matches are refused"}
}

// checkScope reports a paramRef whose namespace does not suit the parameters' scope. It returns the requests for which it does.
func (p admissionPolicy) checkScope(
	b policyBinding, params metav1.APIResource, requests []admittedRequest,
) ([]admittedRequest, []Finding) {
	if !params.Namespaced && b.Spec.ParamRef.Namespace != "" {
		finding := p.failure(requests, fmt.Sprintf("its binding %q names a namespace for a cluster-scoped paramKind", b.Name))
		finding.Remedy = "remove the binding's paramRef.namespace"
		return nil, []Finding{finding}
	}
	clusterScoped := slices.DeleteFunc(slices.Clone(requests), func(r admittedRequest) bool { return r.namespaced })
	if !params.Namespaced || b.Spec.ParamRef.Namespace != "" || len(clusterScoped) == 0 {
		return requests, nil
	}
	finding := p.failure(clusterScoped, fmt.Sprintf("its binding %q has no paramRef.namespace, which cluster-scoped resources need", b.Name))
	finding.Remedy = "set it, or limit the policy's rules to the scope Namespaced"
	return slices.DeleteFunc(slices.Clone(requests), func(r admittedRequest) bool { return !r.namespaced }), []Finding{finding}
}

var errUnknownKind = errors.New("the cluster does not serve the kind")

// resolveKind returns the resource of a kind, with its group. It reads only that group's discovery, so other groups cannot fail it.
func (insp *inspection) resolveKind(ctx context.Context, kind admissionregistrationv1.ParamKind) (metav1.APIResource, error) {
	gv, err := schema.ParseGroupVersion(kind.APIVersion)
	if err != nil {
		return metav1.APIResource{}, errUnknownKind
	}
	path := "/apis/" + gv.String()
	if gv.Group == "" {
		path = "/api/" + gv.Version
	}
	var list metav1.APIResourceList
	if _, err := insp.read(ctx, path, &list); err != nil && !apierrors.IsNotFound(err) {
		return metav1.APIResource{}, err
	}
	for _, r := range list.APIResources {
		// The server's RESTMapper also accepts a kind in lower case.
		if !strings.Contains(r.Name, "/") && (kind.Kind == r.Kind || kind.Kind == strings.ToLower(r.Kind)) {
			r.Group = gv.Group
			return r, nil
		}
	}
	return metav1.APIResource{}, errUnknownKind
}
