// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"slices"

	certificatesv1beta1 "k8s.io/api/certificates/v1beta1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/pager"
)

// kinds checks for kinds that are no longer served because Pinnace took over a native group. An APIService routes the whole group
// version to Pinnace, including kinds that Pinnace does not implement.
func kinds(ctx context.Context, insp *inspection) ([]Finding, error) {
	groups, err := insp.reachable(ctx)
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	var out []Finding
	for _, g := range groups {
		if !g.native() {
			continue
		}
		missing, err := insp.missingKinds(ctx, g.servedAs)
		if err != nil {
			return out, err
		}
		findings, err := insp.checkMissingKinds(ctx, g.servedAs, missing)
		out = append(out, findings...)
		if err != nil {
			return out, err
		}
		if g.servedAs.Group == certificatesv1beta1.GroupName {
			out = append(out, insp.shadowedBundles(ctx, g.servedAs)...)
		}
	}
	if len(out) == 0 {
		out = append(out, Finding{Status: OK, Message: "no native API group is taken over"})
	}
	return out, nil
}

// missingKinds returns the kinds that Kubernetes defines in a native group version but the cluster does not serve.
func (insp *inspection) missingKinds(ctx context.Context, gv schema.GroupVersion) ([]string, error) {
	served, err := insp.served(ctx, gv)
	if err != nil {
		return nil, err
	}
	if gv.Group == certificatesv1beta1.GroupName {
		// Kubelets fall back to v1beta1 ClusterTrustBundles if v1 does not have the kind.
		older, err := insp.served(ctx, certificatesv1beta1.SchemeGroupVersion)
		if err != nil && !apierrors.IsNotFound(err) {
			return nil, err
		}
		if slices.Contains(older, trustBundle) {
			served = append(served, trustBundle)
		}
	}
	known := scheme.Scheme.KnownTypes(gv)
	var out []string
	for kind := range known {
		if _, resource := known[kind+"List"]; resource && !slices.Contains(served, kind) {
			out = append(out, kind)
		}
	}
	slices.Sort(out)
	return out, nil
}

// shadowedBundles warns if ClusterTrustBundles are served in both v1 and v1beta1. Restarted kubelets then read Pinnace's v1
// bundles and ignore kube-apiserver's v1beta1 bundles. A cluster may still have v1beta1 enabled because earlier Pinnace releases
// did not serve the kind.
func (insp *inspection) shadowedBundles(ctx context.Context, gv schema.GroupVersion) []Finding {
	for _, version := range []schema.GroupVersion{certificatesv1beta1.SchemeGroupVersion, gv} {
		// Ignore the error, because missingKinds has already reported it.
		if served, _ := insp.served(ctx, version); !slices.Contains(served, trustBundle) {
			return nil
		}
	}
	return []Finding{{
		Status: Warning, Message: "kube-apiserver serves its own ClusterTrustBundles in v1beta1, but a new or restarted kubelet reads Pinnace's in v1",
		Remedy: "create the bundles in v1, restart the kubelets, and remove certificates.k8s.io/v1beta1 from --runtime-config",
	}}
}

func (insp *inspection) served(ctx context.Context, gv schema.GroupVersion) ([]string, error) {
	var resources metav1.APIResourceList
	if _, err := insp.read(ctx, "/apis/"+gv.String(), &resources); err != nil {
		return nil, err
	}
	var out []string
	for _, r := range resources.APIResources {
		out = append(out, r.Kind)
	}
	return out, nil
}

// These are the kinds that the clusterTrustBundle and podCertificate projected volume sources require.
const (
	trustBundle    = "ClusterTrustBundle"
	podCertificate = "PodCertificateRequest"
)

// checkMissingKinds reports whether anything in the cluster depends on the missing kinds.
func (insp *inspection) checkMissingKinds(ctx context.Context, gv schema.GroupVersion, missing []string) ([]Finding, error) {
	if len(missing) == 0 {
		return []Finding{{Status: OK, Message: fmt.Sprintf("%s has all its kinds", gv)}}, nil
	}
	if gv.Group != certificatesv1beta1.GroupName {
		return []Finding{{Status: Problem, Message: fmt.Sprintf("the cluster does not serve %s of %s", joinNames(missing), gv), Remedy: useRenamedGroups}}, nil
	}
	used, err := insp.volumes(ctx)
	if err != nil {
		return []Finding{{Status: Warning, Message: fmt.Sprintf("%s does not serve %s", gv, joinNames(missing)), Remedy: "make sure that no pod uses them in a projected volume"}}, err
	}
	remedies := map[string]string{
		trustBundle:    "upgrade Pinnace, then restart the kubelets",
		podCertificate: useRenamedGroups,
	}
	var out []Finding
	for _, kind := range missing {
		if pods := used[kind]; len(pods) > 0 {
			out = append(out, Finding{
				Status: Warning, Message: fmt.Sprintf("%s does not serve %s, so pods that use it in a projected volume cannot start: %s", gv, kind, summarizeNames(pods)),
				Remedy: remedies[kind],
			})
		}
	}
	if len(out) == 0 {
		out = append(out, Finding{Status: OK, Message: fmt.Sprintf("%s does not serve %s, and no pod uses them", gv, joinNames(missing))})
	}
	return out, nil
}

// volumes maps ClusterTrustBundle and PodCertificateRequest to the pods whose projected volumes need that kind.
func (insp *inspection) volumes(ctx context.Context) (map[string][]string, error) {
	out := map[string][]string{}
	err := insp.eachPod(ctx, func(pod *corev1.Pod) {
		for _, kind := range volumesOf(pod) {
			out[kind] = append(out[kind], pod.Namespace+"/"+pod.Name)
		}
	})
	if err != nil {
		return nil, err
	}
	return out, nil
}

// eachPod visits the pods of all namespaces.
func (insp *inspection) eachPod(ctx context.Context, visit func(*corev1.Pod)) error {
	pods := pager.New(func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
		return insp.Kube.CoreV1().Pods(metav1.NamespaceAll).List(ctx, options)
	})
	return pods.EachListItem(ctx, metav1.ListOptions{}, func(object runtime.Object) error {
		visit(object.(*corev1.Pod))
		return nil
	})
}

func volumesOf(pod *corev1.Pod) []string {
	var out []string
	for _, volume := range pod.Spec.Volumes {
		if volume.Projected == nil {
			continue
		}
		for _, source := range volume.Projected.Sources {
			if source.ClusterTrustBundle != nil {
				out = append(out, trustBundle)
			}
			if source.PodCertificate != nil {
				out = append(out, podCertificate)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
