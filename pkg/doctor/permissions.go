// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
)

// duty is something that Pinnace does and needs permissions for.
type duty struct {
	needs []need
	// without says what is the matter when one is missing, and status how bad that is. Default: Problem.
	without string
	status  Status
	// minor ones are told when nothing else is missing.
	minor           bool
	remedy, command string
}

// need is a permission for each verb.
type need struct {
	group, resource, subresource string
	namespace, name              string // empty for all
	verbs                        []string
}

// The permissions that come with Pinnace.
const (
	permissionsOfAll      = "-k artifacts/aggregated/rbac"
	permissionsOfRenamed  = "-f artifacts/components/renamed/rbac.yaml"
	permissionsOfTakeover = "-f artifacts/components/takeover/rbac.yaml"
)

// grant is a duty with the permissions that come with Pinnace, which are those of the service account pinnace-system/pinnace.
func (d duty) grant(account string, files ...string) duty {
	if account != "pinnace-system:pinnace" {
		d.remedy = "grant it the permissions that the service account pinnace-system:pinnace gets from kubectl apply " + strings.Join(files, ", ")
		return d
	}
	d.remedy, d.command = "apply Pinnace's RBAC manifests", "kubectl apply "+strings.Join(files, " && kubectl apply ")
	return d
}

// duties returns what every Pinnace does, for a service account as kubectl writes it.
func duties(account string) []duty {
	watch := []string{"list", "watch"}
	rules := []need{{resource: "namespaces", verbs: watch}}
	for _, resource := range []string{
		"mutatingadmissionpolicies", "mutatingadmissionpolicybindings", "mutatingwebhookconfigurations",
		"validatingadmissionpolicies", "validatingadmissionpolicybindings", "validatingwebhookconfigurations",
	} {
		rules = append(rules, need{group: "admissionregistration.k8s.io", resource: resource, verbs: watch})
	}
	const flowControl = "flowcontrol.apiserver.k8s.io"
	for _, resource := range []string{"flowschemas", "prioritylevelconfigurations"} {
		rules = append(rules, need{group: flowControl, resource: resource, verbs: watch})
	}
	return []duty{
		{
			needs: []need{
				{group: "authentication.k8s.io", resource: "tokenreviews", verbs: []string{"create"}},
				{group: "authorization.k8s.io", resource: "subjectaccessreviews", verbs: []string{"create"}},
			},
			without: "it cannot delegate authentication and authorization, and refuses requests",
			remedy:  "bind it to the role system:auth-delegator",
			command: "kubectl create clusterrolebinding pinnace:auth-delegator --clusterrole=system:auth-delegator --serviceaccount=" + account,
		},
		{
			needs: []need{{
				resource: "configmaps", namespace: authenticationNamespace, name: authenticationConfigMap, verbs: []string{"get", "list", "watch"},
			}},
			without: "it cannot read the cluster's authentication configuration, and does not start",
			remedy:  "bind it to the role extension-apiserver-authentication-reader",
			command: "kubectl --namespace kube-system create rolebinding pinnace:authentication-reader " +
				"--role=extension-apiserver-authentication-reader --serviceaccount=" + account,
		},
		duty{
			needs:   rules,
			without: "it cannot read the admission and flow control configuration, and does not become ready",
		}.grant(account, permissionsOfAll),
		duty{
			needs:   []need{{group: flowControl, resource: "flowschemas", subresource: "status", verbs: []string{"patch"}}},
			without: "it cannot report a missing priority level in a FlowSchema's status", status: Warning,
		}.grant(account, permissionsOfAll),
	}
}

// upkeep returns what Pinnace does with the APIServices of its groups, and with its Secret unless it's given a certificate.
func (v *visit) upkeep(ctx context.Context, account string, given bool) ([]duty, error) {
	groups, err := v.groups(ctx)
	if err != nil {
		return nil, err
	}
	apiService := func(name string, verbs ...string) need {
		return need{group: "apiregistration.k8s.io", resource: "apiservices", name: name, verbs: verbs}
	}
	native := duty{without: "it cannot detect which groups kube-apiserver serves, and does not start"}.grant(account, permissionsOfTakeover)
	files := permissionsOfRenamed
	for _, g := range groups {
		if g.native() {
			native.needs, files = append(native.needs, apiService(g.apiService(), "get")), permissionsOfTakeover
		}
	}
	if given {
		return []duty{native}, nil
	}
	secret := need{resource: "secrets", namespace: v.Service.Namespace, name: v.ServingSecret, verbs: []string{"get", "create", "update", "patch"}}
	keep := duty{needs: []need{secret}, without: "it cannot store its serving certificate, and does not start"}.grant(account, permissionsOfAll)
	publish := duty{without: "it cannot set the caBundle"}.grant(account, files)
	secret.verbs = []string{"watch"}
	watch := duty{needs: []need{secret}, without: "it takes a minute to reconcile changes to them", status: Warning, minor: true}.grant(account, permissionsOfAll, files)
	services, err := v.ours(ctx)
	for _, s := range services {
		publish.needs = append(publish.needs, apiService(s.Name, "get", "patch"))
		watch.needs = append(watch.needs, apiService(s.Name, "watch"))
	}
	return []duty{native, keep, publish, watch}, err
}

// permissions asks whether the service account of Pinnace may do what Pinnace does.
func permissions(ctx context.Context, v *visit) ([]Finding, error) {
	pods, err := v.behind(ctx)
	if apierrors.IsNotFound(err) {
		return nil, nil // without a Service there are no pods, and availability tells
	}
	if errors.Is(err, errOutside) {
		message := fmt.Sprintf("Service %s selects no pods, so Pinnace's service account is unknown", v.Service)
		return []Finding{{Status: Skipped, Message: message}}, nil
	}
	if err != nil {
		return nil, err
	}
	// While there are no pods, it's what the manifests say.
	account, given := v.Service.Namespace+":"+v.Service.Name, false
	if len(pods) > 0 {
		account, given = v.Service.Namespace+":"+pods[0].Spec.ServiceAccountName, provided(pods)
	}
	upkeep, unseen := v.upkeep(ctx, account, given)
	var out []Finding
	asked := 0
	for _, d := range slices.Concat(duties(account), v.leaderElection(account), upkeep) {
		missing := refusals{}
		for _, n := range d.needs {
			asked += len(n.verbs)
			if err := v.ask(ctx, account, n, &missing); err != nil {
				return out, err
			}
		}
		if len(missing.objects) > 0 && (!d.minor || len(out) == 0) {
			out = append(out, Finding{
				Status: cmp.Or(d.status, Problem), Message: fmt.Sprintf("service account %s may not %s: %s", account, missing, d.without),
				Remedy: d.remedy, Command: d.command,
			})
		}
	}
	if len(out) == 0 {
		out = append(out, Finding{Status: OK, Message: fmt.Sprintf("service account %s has the %d permissions that Pinnace needs", account, asked)})
	}
	return out, unseen
}

// provided tells whether Pinnace is started with a certificate, and doesn't make its own.
func provided(pods []corev1.Pod) bool {
	return len(pods) > 0 && slices.ContainsFunc(pods[0].Spec.Containers, func(c corev1.Container) bool {
		return slices.ContainsFunc(slices.Concat(c.Command, c.Args), func(argument string) bool {
			name, _, _ := strings.Cut(argument, "=")
			return name == "--tls-cert-file"
		})
	})
}

// refusals are permissions that a service account doesn't have.
type refusals struct{ verbs, objects []string }

func (r refusals) String() string { return strings.Join(r.verbs, ", ") + " " + some(r.objects) }

// ask asks kube-apiserver whether a service account has what is needed.
func (v *visit) ask(ctx context.Context, account string, n need, missing *refusals) error {
	namespace, name, _ := strings.Cut(account, ":")
	object := path.Join(n.resource, n.subresource, n.name)
	for _, verb := range n.verbs {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: serviceaccount.MakeUsername(namespace, name), Groups: append(serviceaccount.MakeGroupNames(namespace), "system:authenticated"),
			ResourceAttributes: &authorizationv1.ResourceAttributes{
				Verb: verb, Group: n.group, Resource: n.resource, Subresource: n.subresource, Namespace: n.namespace, Name: n.name,
			},
		}}
		answer, err := v.Kube.AuthorizationV1().SubjectAccessReviews().Create(ctx, review, metav1.CreateOptions{})
		if err != nil {
			return err
		}
		if answer.Status.Allowed {
			continue
		}
		if !slices.Contains(missing.verbs, verb) {
			missing.verbs = append(missing.verbs, verb)
		}
		if !slices.Contains(missing.objects, object) {
			missing.objects = append(missing.objects, object)
		}
	}
	return nil
}
