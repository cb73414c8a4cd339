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
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
)

// kinds looks for what the cluster lacks since Pinnace serves a native group: an APIService claims every kind of a version.
func kinds(ctx context.Context, v *visit) ([]Finding, error) {
	groups, err := v.reachable(ctx)
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	var out []Finding
	for _, g := range groups {
		if !g.native() {
			continue
		}
		lacking, err := v.lacking(ctx, g.as)
		if err != nil {
			return out, err
		}
		findings, err := v.missed(ctx, g.as, lacking)
		out = append(out, findings...)
		if err != nil {
			return out, err
		}
		if g.as.Group == certificatesv1beta1.GroupName {
			out = append(out, v.shadowedBundles(ctx, g.as)...)
		}
	}
	if len(out) == 0 {
		out = append(out, Finding{Status: OK, Message: "no native API group is taken over"})
	}
	return out, nil
}

// lacking returns the kinds of a native group that Kubernetes has and the cluster doesn't serve.
func (v *visit) lacking(ctx context.Context, gv schema.GroupVersion) ([]string, error) {
	served, err := v.served(ctx, gv)
	if err != nil {
		return nil, err
	}
	if gv.Group == certificatesv1beta1.GroupName {
		// Where there is no v1 of it, kubelets take this one.
		older, err := v.served(ctx, certificatesv1beta1.SchemeGroupVersion)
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

// shadowedBundles reports a cluster that still serves v1beta1 trust bundles, which an earlier Pinnace without the kind needed.
func (v *visit) shadowedBundles(ctx context.Context, gv schema.GroupVersion) []Finding {
	for _, version := range []schema.GroupVersion{certificatesv1beta1.SchemeGroupVersion, gv} {
		// lacking has reported any error.
		if served, _ := v.served(ctx, version); !slices.Contains(served, trustBundle) {
			return nil
		}
	}
	return []Finding{{
		Status: Warning, Message: "kube-apiserver serves its own ClusterTrustBundles in v1beta1, but a new or restarted kubelet reads Pinnace's in v1",
		Remedy: "create the bundles in v1, restart the kubelets, and remove certificates.k8s.io/v1beta1 from --runtime-config",
	}}
}

func (v *visit) served(ctx context.Context, gv schema.GroupVersion) ([]string, error) {
	var resources metav1.APIResourceList
	if _, err := v.read(ctx, "/apis/"+gv.String(), &resources); err != nil {
		return nil, err
	}
	var out []string
	for _, r := range resources.APIResources {
		out = append(out, r.Kind)
	}
	return out, nil
}

// The kinds that pods use by their volumes.
const (
	trustBundle    = "ClusterTrustBundle"
	podCertificate = "PodCertificateRequest"
)

// missed says whether anybody needs the kinds that a group lacks.
func (v *visit) missed(ctx context.Context, gv schema.GroupVersion, lacking []string) ([]Finding, error) {
	if len(lacking) == 0 {
		return []Finding{{Status: OK, Message: fmt.Sprintf("%s has all its kinds", gv)}}, nil
	}
	if gv.Group != certificatesv1beta1.GroupName {
		return []Finding{{Status: Problem, Message: fmt.Sprintf("the cluster does not serve %s of %s", list(lacking), gv), Remedy: useRenamedGroups}}, nil
	}
	used, err := v.volumes(ctx)
	if err != nil {
		return []Finding{{Status: Warning, Message: fmt.Sprintf("%s does not serve %s", gv, list(lacking)), Remedy: "make sure that no pod uses them in a projected volume"}}, err
	}
	remedies := map[string]string{
		trustBundle:    "upgrade Pinnace, then restart the kubelets",
		podCertificate: useRenamedGroups,
	}
	var out []Finding
	for _, kind := range lacking {
		if pods := used[kind]; len(pods) > 0 {
			out = append(out, Finding{
				Status: Warning, Message: fmt.Sprintf("%s does not serve %s, so pods that use it in a projected volume cannot start: %s", gv, kind, some(pods)),
				Remedy: remedies[kind],
			})
		}
	}
	if len(out) == 0 {
		out = append(out, Finding{Status: OK, Message: fmt.Sprintf("%s does not serve %s, and no pod uses them", gv, list(lacking))})
	}
	return out, nil
}

// volumes returns the pods that have a volume of each kind.
func (v *visit) volumes(ctx context.Context) (map[string][]string, error) {
	out := map[string][]string{}
	options := metav1.ListOptions{Limit: 500}
	for {
		pods, err := v.Kube.CoreV1().Pods(metav1.NamespaceAll).List(ctx, options)
		if err != nil {
			return nil, err
		}
		for _, pod := range pods.Items {
			for _, kind := range volumesOf(&pod) {
				out[kind] = append(out[kind], pod.Namespace+"/"+pod.Name)
			}
		}
		if options.Continue = pods.Continue; options.Continue == "" {
			return out, nil
		}
	}
}

// volumesOf returns the kinds that a pod has volumes of.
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
