// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pinnace-io/pinnace/internal/kube/hostquota"
)

// requirement is a set of permissions that one feature of Pinnace needs.
type requirement struct {
	needs []permission
	// impact describes what fails if a permission is missing. status is the severity, Problem by default.
	impact string
	status Status
	// If minor is true, the requirement is reported only when no other permission is missing.
	minor bool
	// native is true if the permissions are for serving the host's CSRs.
	native          bool
	remedy, command string
	// optional is true if a value of the chart grants the permissions. The remedy then also suits a Helm release.
	optional bool
}

// These are the kubectl apply arguments for Pinnace's RBAC manifests.
const (
	baseManifests     = "-k artifacts/aggregated/rbac"
	renamedManifests  = "-f artifacts/components/renamed/rbac.yaml"
	takeoverManifests = "-f artifacts/components/takeover/rbac.yaml"
)

// grantedBy returns the requirement with a remedy that tells the user to apply the given manifests. The manifests cover only the
// service account pinnace-system/pinnace. For any other account, the remedy is a description instead of a command.
func (r requirement) grantedBy(account string, files ...string) requirement {
	if account != "pinnace-system:pinnace" {
		r.remedy = "grant it the permissions that the service account pinnace-system:pinnace gets from kubectl apply " + strings.Join(files, ", ")
		return r
	}
	r.remedy, r.command = "apply Pinnace's RBAC manifests", "kubectl apply "+strings.Join(files, " && kubectl apply ")
	return r
}

// baseRequirements returns the permissions that every installation needs. account has the form NAMESPACE:NAME.
func baseRequirements(account string) []requirement {
	watch := []string{"list", "watch"}
	rules := []permission{{resource: "namespaces", verbs: watch}}
	for _, resource := range []string{
		"mutatingadmissionpolicies", "mutatingadmissionpolicybindings", "mutatingwebhookconfigurations",
		"validatingadmissionpolicies", "validatingadmissionpolicybindings", "validatingwebhookconfigurations",
	} {
		rules = append(rules, permission{group: "admissionregistration.k8s.io", resource: resource, verbs: watch})
	}
	const flowControl = "flowcontrol.apiserver.k8s.io"
	return []requirement{
		{
			needs: []permission{
				{group: "authentication.k8s.io", resource: "tokenreviews", verbs: []string{"create"}},
				{group: "authorization.k8s.io", resource: "subjectaccessreviews", verbs: []string{"create"}},
			},
			impact:  "it cannot delegate authentication and authorization, and refuses requests",
			remedy:  "bind it to the role system:auth-delegator",
			command: "kubectl create clusterrolebinding pinnace:auth-delegator --clusterrole=system:auth-delegator --serviceaccount=" + account,
		},
		{
			needs: []permission{{
				resource: "configmaps", namespace: authenticationNamespace, name: authenticationConfigMap, verbs: []string{"get", "list", "watch"},
			}},
			impact: "it cannot read the cluster's authentication configuration, and does not start",
			remedy: "bind it to the role extension-apiserver-authentication-reader",
			command: "kubectl --namespace kube-system create rolebinding pinnace:authentication-reader " +
				"--role=extension-apiserver-authentication-reader --serviceaccount=" + account,
		},
		requirement{
			needs:  rules,
			impact: "it cannot read the admission configuration, and does not become ready",
		}.grantedBy(account, baseManifests),
		requirement{
			needs:  []permission{{resource: "namespaces", verbs: []string{"get"}}},
			impact: "it refuses requests in a namespace that is not in its cache yet",
		}.grantedBy(account, baseManifests),
		requirement{
			needs: []permission{
				{group: flowControl, resource: "flowschemas", verbs: watch},
				{group: flowControl, resource: "prioritylevelconfigurations", verbs: watch},
			},
			impact: "it uses only the built-in priority levels exempt and catch-all", status: Warning,
		}.grantedBy(account, baseManifests),
		requirement{
			needs:  []permission{{group: flowControl, resource: "flowschemas", subresource: "status", verbs: []string{"patch"}}},
			impact: "it cannot report a missing priority level in a FlowSchema's status", status: Warning,
		}.grantedBy(account, baseManifests),
	}
}

// quotaRequirements returns the permissions of the ResourceQuota plugin, unless the pod disables it.
func quotaRequirements(account string, pod serverPod) []requirement {
	if slices.Contains(pod.listFlag("--disable-admission-plugins"), hostquota.PluginName) {
		return nil
	}
	return []requirement{
		requirement{
			needs:  []permission{{resource: "resourcequotas", verbs: []string{"list", "watch"}}},
			impact: "it cannot read quotas, and refuses to create objects in any namespace",
		}.grantedBy(account, baseManifests),
		requirement{
			needs:  []permission{{resource: "resourcequotas", subresource: "status", verbs: []string{"update"}}},
			impact: "it cannot charge quotas, and refuses to create the objects that they limit",
		}.grantedBy(account, baseManifests),
	}
}

// servingRequirements returns the permissions that Pinnace needs on its APIServices and, without --tls-cert-file, on its Secret.
func (insp *inspection) servingRequirements(ctx context.Context, account string, hasCertFile bool) ([]requirement, error) {
	groups, err := insp.groups(ctx)
	if err != nil {
		return nil, err
	}
	apiService := func(name string, verbs ...string) permission {
		return permission{group: "apiregistration.k8s.io", resource: "apiservices", name: name, verbs: verbs}
	}
	native := requirement{impact: "it cannot detect which groups kube-apiserver serves, and does not start"}.grantedBy(account, takeoverManifests)
	files := renamedManifests
	for _, g := range groups {
		if g.native() {
			native.needs, files = append(native.needs, apiService(g.apiService(), "get")), takeoverManifests
		}
	}
	if hasCertFile {
		return []requirement{native}, nil
	}
	secret := permission{resource: "secrets", namespace: insp.Service.Namespace, name: insp.ServingSecret, verbs: []string{"get", "create", "update", "patch"}}
	keep := requirement{needs: []permission{secret}, impact: "it cannot store its serving certificate, and does not start"}.grantedBy(account, baseManifests)
	publish := requirement{impact: "it cannot set the caBundle"}.grantedBy(account, files)
	secret.verbs = []string{"watch"}
	watch := requirement{needs: []permission{secret}, impact: "it takes a minute to reconcile changes to them", status: Warning, minor: true}.grantedBy(account, baseManifests, files)
	services, err := insp.ownAPIServices(ctx)
	for _, s := range services {
		publish.needs = append(publish.needs, apiService(s.Name, "get", "patch"))
		watch.needs = append(watch.needs, apiService(s.Name, "watch"))
	}
	return []requirement{native, keep, publish, watch}, err
}

// permissions checks that Pinnace's service account has the permissions that it needs.
func permissions(ctx context.Context, insp *inspection) ([]Finding, error) {
	pods, err := insp.pods(ctx)
	if apierrors.IsNotFound(err) {
		return nil, nil // the availability check reports the missing Service
	}
	if errors.Is(err, errOutOfCluster) {
		message := fmt.Sprintf("Service %s selects no pods, so Pinnace's service account is unknown", insp.Service)
		return []Finding{{Status: Skipped, Message: message}}, nil
	}
	if err != nil {
		return nil, err
	}
	// Without pods, assume that the service account is named after the Service, as in the manifests.
	pod := newestOf(pods)
	account := insp.Service.Namespace + ":" + cmp.Or(pod.Spec.ServiceAccountName, insp.Service.Name)
	insp.account = account
	serving, servingErr := insp.servingRequirements(ctx, account, pod.flag("--tls-cert-file") != "")
	var out []Finding
	checked := 0
	features := slices.Concat(insp.projectionRequirements(ctx, pod), insp.signerRequirements(ctx, pod), insp.backupRequirements(pod))
	for i := range features {
		features[i].optional = true
	}
	for _, d := range slices.Concat(baseRequirements(account), quotaRequirements(account, pod), insp.leaderElection(account), serving, features) {
		for _, n := range d.needs {
			checked += len(n.verbs)
		}
		denied, err := insp.reviewAccess(ctx, d.needs)
		if err != nil {
			return out, err
		}
		if len(denied) > 0 && (!d.minor || len(out) == 0) {
			insp.nativeDenied = insp.nativeDenied || d.native
			helmRemedy := restoreRelease
			if d.optional {
				helmRemedy = d.remedy
			}
			out = append(out, insp.withHelm(Finding{
				Status: cmp.Or(d.status, Problem), Message: fmt.Sprintf("service account %s may not %s: %s", account, denied, d.impact),
				Remedy: d.remedy, Command: d.command,
			}, helmRemedy))
		}
	}
	if len(out) == 0 {
		out = append(out, Finding{Status: OK, Message: fmt.Sprintf("service account %s has the %d permissions that Pinnace needs", account, checked)})
	}
	return out, servingErr
}
