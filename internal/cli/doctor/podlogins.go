// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/authn"
)

// loginHost returns the audience of a standalone server's tokens, which is also the name of its ClusterTrustBundle.
func (insp *inspection) loginHost() string {
	return authn.PodLoginAudience(insp.Service.Namespace, insp.Service.Name)
}

// podLogins checks what the cluster's pods need to log in to a standalone server.
func podLogins(ctx context.Context, insp *inspection) ([]Finding, error) {
	template := insp.statefulSet.Spec.Template
	server := serverPod{corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}}
	clients, clientsErr := insp.loginClients(ctx)
	switch service := server.flag("--pod-login-service"); service {
	case "":
		return insp.loginsOff(clients), clientsErr
	case insp.Service.String():
	default:
		return []Finding{{Status: Skipped, Message: fmt.Sprintf("--pod-login-service is %s, not %s", service, insp.Service)}}, nil
	}
	var out []Finding
	var errs []error
	if server.flag("--pod-login-kubeconfig") == "" { // otherwise its identity and its destination are unknown
		denied, deniedErr := insp.loginPermissions(ctx, server)
		blocked, blockedErr := insp.blockedEgress(ctx, server)
		out, errs = slices.Concat(denied, blocked), []error{deniedErr, blockedErr}
	}
	unpublished, bundleErr := insp.loginBundle(ctx, server, clients)
	out = append(out, unpublished...)
	out = append(out, insp.mistakenClients(clients)...)
	err := errors.Join(append(errs, clientsErr, bundleErr)...)
	if len(out) == 0 && err == nil && insp.statefulSet.Status.ReadyReplicas > 0 {
		out = append(out, Finding{Status: OK, Message: fmt.Sprintf(
			"pods can log in with tokens for %s; if one gets 403, bind its service account to a role in Pinnace", insp.loginHost())})
	}
	return out, err
}

func (insp *inspection) mistakenClients(clients loginClients) (out []Finding) {
	audience := "give each of these pods a serviceAccountToken with the audience " + insp.loginHost()
	for _, mistake := range []struct {
		pods []string
		Finding
	}{
		{clients.otherAudience, Finding{Status: Problem, Message: "the server's roots are mounted with a token for another audience, so a login gets 401", Remedy: audience}},
		{clients.withoutToken, Finding{Status: Warning, Message: "the server's roots are mounted without a token, so a login needs other credentials", Remedy: audience}},
		{clients.otherRoots, Finding{
			Status: Problem, Message: "pods with a token for the server are pending, and mount another ClusterTrustBundle",
			Remedy: "the server's is named " + insp.loginHost(),
		}},
	} {
		if len(mistake.pods) > 0 {
			mistake.Message += ": " + summarizeNames(mistake.pods)
			out = append(out, mistake.Finding)
		}
	}
	return out
}

// loginClients holds the names of the pods that mount a token for the server or its roots, and of those that mount only one of the two.
type loginClients struct {
	withToken, withRoots                    []string
	withoutToken, otherAudience, otherRoots []string
}

// add looks for the wrong half only in the same volume, because every pod has a token for kube-apiserver in another.
func (c *loginClients) add(pod *corev1.Pod, host string) {
	var hasToken, hasRoots, hasOtherAudience, hasOtherRoots bool
	for _, volume := range pod.Spec.Volumes {
		var audiences, bundles []string
		for _, source := range ptr.Deref(volume.Projected, corev1.ProjectedVolumeSource{}).Sources {
			if source.ServiceAccountToken != nil {
				audiences = append(audiences, source.ServiceAccountToken.Audience)
			} else if source.ClusterTrustBundle != nil && source.ClusterTrustBundle.Name != nil {
				bundles = append(bundles, *source.ClusterTrustBundle.Name)
			}
		}
		token, roots := slices.Contains(audiences, host), slices.Contains(bundles, host)
		hasToken, hasRoots = hasToken || token, hasRoots || roots
		hasOtherAudience, hasOtherRoots = hasOtherAudience || (roots && len(audiences) > 0), hasOtherRoots || (token && len(bundles) > 0)
	}
	name := pod.Namespace + "/" + pod.Name
	if hasToken {
		c.withToken = append(c.withToken, name)
	}
	if hasRoots {
		c.withRoots = append(c.withRoots, name)
	}
	switch {
	case hasToken && hasRoots:
	case hasOtherAudience:
		c.otherAudience = append(c.otherAudience, name)
	case hasRoots:
		c.withoutToken = append(c.withoutToken, name)
	case hasOtherRoots && pod.Status.Phase == corev1.PodPending:
		c.otherRoots = append(c.otherRoots, name)
	}
}

func (insp *inspection) loginClients(ctx context.Context) (clients loginClients, _ error) {
	err := insp.eachPod(ctx, func(pod *corev1.Pod) { clients.add(pod, insp.loginHost()) })
	return clients, err
}

func (insp *inspection) loginsOff(clients loginClients) []Finding {
	finding := Finding{
		Status: OK, Message: "pods cannot log in as their service accounts",
		Remedy: "to let them, add artifacts/components/pod-logins to your overlay",
	}
	if waiting := slices.Concat(clients.withToken, clients.otherAudience, clients.withoutToken); len(waiting) > 0 {
		finding.Status = Problem
		finding.Message += ", but these try to: " + summarizeNames(waiting)
	}
	return []Finding{insp.withHelm(finding, "to let them, set standalone.podLogins", "--set=standalone.podLogins=true")}
}

func (insp *inspection) loginPermissions(ctx context.Context, server serverPod) (out []Finding, _ error) {
	insp.account = insp.Service.Namespace + ":" + cmp.Or(server.Spec.ServiceAccountName, "default")
	requirements := []requirement{{
		needs:  []permission{{group: "authentication.k8s.io", resource: "tokenreviews", verbs: []string{"create"}}},
		impact: "every pod's token gets 401",
	}}
	if server.flag("--tls-cert-file") == "" {
		requirements = append(requirements, requirement{
			needs:  []permission{{group: "certificates.k8s.io", resource: "clustertrustbundles", name: insp.loginHost(), verbs: []string{"create", "patch"}}},
			impact: "it cannot publish the roots with which pods verify it",
		})
	}
	for _, r := range requirements {
		denied, err := insp.reviewAccess(ctx, r.needs)
		if err != nil {
			return out, err
		}
		if len(denied) > 0 {
			out = append(out, insp.withHelm(Finding{
				Status: Problem, Message: fmt.Sprintf("service account %s may not %s: %s", insp.account, denied, r.impact),
				Remedy: "grant it the permissions in artifacts/components/pod-logins/rbac.yaml",
			}, restoreRelease))
		}
	}
	return out, nil
}

// loginBundle reports if the server's roots are not published.
func (insp *inspection) loginBundle(ctx context.Context, server serverPod, clients loginClients) ([]Finding, error) {
	unpublished := Finding{
		Status: Warning, Message: "the cluster serves no ClusterTrustBundles, so the server's roots are not published",
		Remedy: "give pods the roots in a ConfigMap, as docs/operations/standalone.md describes",
	}
	if server.flag("--tls-cert-file") != "" {
		if len(clients.withRoots) == 0 {
			return nil, nil
		}
		unpublished.Status = Problem
		unpublished.Message = "with --tls-cert-file, the server publishes no roots, but these pods mount them: " + summarizeNames(clients.withRoots)
		return []Finding{unpublished}, nil
	}
	for _, version := range []string{"v1", "v1beta1"} {
		var list metav1.PartialObjectMetadataList
		_, err := insp.read(ctx, "/apis/certificates.k8s.io/"+version+"/clustertrustbundles?fieldSelector=metadata.name%3D"+insp.loginHost(), &list)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil || len(list.Items) > 0 {
			return nil, err
		}
		return []Finding{{
			Status: Problem, Message: fmt.Sprintf("there is no ClusterTrustBundle %s, so pods that mount it do not start", insp.loginHost()),
			Remedy:  "see why the server cannot publish it",
			Command: fmt.Sprintf("kubectl logs statefulset/%s --namespace %s", insp.Service.Name, insp.Service.Namespace),
		}}, nil
	}
	return []Finding{unpublished}, nil
}
