// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// registration checks that each group has an APIService that points to Pinnace, and that no other server serves the group.
func registration(ctx context.Context, insp *inspection) ([]Finding, error) {
	all, err := insp.apiServices(ctx)
	if err != nil {
		return nil, err
	}
	groups, err := insp.groups(ctx)
	if err != nil {
		return nil, err
	}
	var out, withoutPKI []Finding
	var here, missing, taken []string
	for _, g := range groups {
		name := g.apiService()
		i := slices.IndexFunc(all, func(s apiService) bool { return s.Name == name })
		switch {
		case i < 0 && g.Name == pkiv1alpha1.GroupName:
			withoutPKI = missingPKI(insp, g, groups, all)
		case i < 0:
			missing = append(missing, name)
		case insp.pointsToService(&all[i]):
			here = append(here, name)
		case all[i].Spec.Service != nil:
			out = append(out, Finding{
				Status: Problem, Message: fmt.Sprintf("APIService %s points to Service %s, not to %s", name, all[i].destination(), insp.Service),
				Remedy: "set --service if that is Pinnace; otherwise choose another " + g.nameSetting(),
			})
		case g.native():
			taken = append(taken, g.servedAs.String())
		default:
			out = append(out, Finding{
				Status: Problem, Message: fmt.Sprintf("%s is the group of a CustomResourceDefinition, so kube-apiserver serves it itself", g.servedAs),
				Remedy: "choose another " + g.nameSetting() + ", or move that group's custom resources as docs/extending/migrating-a-crd.md describes",
			})
		}
		if g.servedAs.Version == g.ServedVersions()[0].Name { // run these checks for only one version of each group
			out = append(out, foreignVersions(insp, g, all)...)
			out = append(out, obsoleteAPIServices(insp, g, all)...)
		}
	}
	return slices.Concat(out, summarizeRegistration(insp, here, missing, taken), withoutPKI, autoManaged(insp, all)), nil
}

// missingPKI warns if Pinnace serves CSRs but the PKI group has no APIService. This happens if the container image is upgraded
// but the manifests are not.
func missingPKI(insp *inspection, pki group, groups []group, all []apiService) []Finding {
	i := slices.IndexFunc(groups, func(g group) bool { return g.Name == certificatesv1.GroupName })
	if i < 0 || !slices.ContainsFunc(all, func(s apiService) bool { return s.Name == groups[i].apiService() && insp.pointsToService(&s) }) {
		return nil
	}
	component := "renamed"
	if groups[i].native() {
		component = "takeover"
	}
	return []Finding{insp.withHelm(Finding{
		Status:  Warning,
		Message: fmt.Sprintf("there is no APIService %s, so clients cannot list or revoke certificates, or rotate a CA", pki.apiService()),
		Remedy:  "upgrade the Helm release, or apply your overlay again with the current artifacts/components/" + component,
	}, restoreRelease)}
}

// autoManaged warns about APIServices that point to Pinnace but still have kube-apiserver's "automanaged" label. kube-apiserver
// deletes or resets APIServices with that label (k8s.io/kube-aggregator/pkg/controllers/autoregister).
func autoManaged(insp *inspection, all []apiService) []Finding {
	const label = "kube-aggregator.kubernetes.io/automanaged"
	var names []string
	for _, s := range all {
		if insp.pointsToService(&s) && (s.Labels[label] == "onstart" || s.Labels[label] == "true") {
			names = append(names, s.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []Finding{{
		Status: Warning, Message: fmt.Sprintf("kube-apiserver treats %s as its own, and deletes or rewrites it when it starts: it has the label %s", joinNames(names), label),
		Remedy: "remove the label", Command: fmt.Sprintf("kubectl label apiservice %s %s-", strings.Join(names, " "), label),
	}}
}

// summarizeRegistration reports which groups point to Pinnace, which have no APIService, and which kube-apiserver serves itself.
func summarizeRegistration(insp *inspection, here, missing, taken []string) []Finding {
	var out []Finding
	switch {
	case len(here) > 0:
		out = append(out, Finding{Status: OK, Message: fmt.Sprintf("Service %s is registered for %s", insp.Service, joinNames(here))})
	case len(missing) == 0 && len(taken) > 0:
		out = append(out, insp.withHelm(Finding{
			Status: Problem, Message: fmt.Sprintf("kube-apiserver serves %s itself, and no APIService points to Service %s", joinNames(taken), insp.Service),
			Remedy:  "set --service if Pinnace uses another Service, or install it with renamed groups",
			Command: "helm install pinnace artifacts/charts/pinnace --namespace pinnace-system --create-namespace --wait",
		}, restoreRelease))
	}
	if len(missing) > 0 {
		finding := Finding{
			Status: Problem, Message: fmt.Sprintf("there is no APIService %s, so no request reaches Pinnace", strings.Join(missing, " and no ")),
			Remedy: "apply it from artifacts/components/*/apiservices.yaml; Pinnace adds the caBundle",
		}
		if len(here) > 0 { // serving only some groups may be intentional
			unserved := "group"
			if _, group, _ := strings.Cut(missing[0], "."); slices.ContainsFunc(here, func(name string) bool { return strings.HasSuffix(name, "."+group) }) {
				unserved = "version"
			}
			finding.Status, finding.Message = Warning, fmt.Sprintf("there is no APIService %s, so the %s is not served", strings.Join(missing, " and no "), unserved)
		}
		out = append(out, insp.withHelm(finding, restoreRelease))
	}
	return out
}

// foreignVersions warns if another server serves other versions of a group. Clients see a single group and may prefer those versions.
func foreignVersions(insp *inspection, g group, all []apiService) []Finding {
	var out []Finding
	for _, s := range all {
		if s.Spec.Group != g.servedAs.Group || g.serves(s.Spec.Version) || insp.pointsToService(&s) || (s.Spec.Service == nil && g.native()) {
			continue
		}
		owner := "kube-apiserver itself"
		if s.Spec.Service != nil {
			owner = "Service " + s.destination()
		}
		out = append(out, Finding{
			Status: Warning, Message: fmt.Sprintf("%s is served by %s: clients see one group, and may prefer that version", s.groupVersion(), owner),
			Remedy: "choose an unused " + g.nameSetting(),
		})
	}
	return out
}

// obsoleteAPIServices reports leftover APIServices for versions that an out-of-tree group no longer serves.
func obsoleteAPIServices(insp *inspection, g group, all []apiService) []Finding {
	var out []Finding
	for _, s := range all {
		if !kubegroups.Contains(g.Name) && s.Spec.Group == g.servedAs.Group && insp.pointsToService(&s) && !g.serves(s.Spec.Version) {
			out = append(out, Finding{
				Status: Warning, Message: fmt.Sprintf("this release of Pinnace does not serve %s, but the version has an APIService", s.groupVersion()),
				Remedy: "delete it before you run this release, or it blocks namespace deletion", Command: "kubectl delete apiservice " + s.Name,
			})
		}
	}
	return out
}
