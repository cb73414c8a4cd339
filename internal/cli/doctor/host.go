// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"net/http"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// hostReadiness checks that kube-apiserver is ready. An unready kube-apiserver serves requests, but publishes no endpoint for the
// "kubernetes" Service, so pods cannot reach it.
func hostReadiness(ctx context.Context, insp *inspection) ([]Finding, error) {
	response, err := insp.Paths.Get(ctx, "/readyz")
	if err != nil {
		return nil, err
	}
	if response.Code == http.StatusOK {
		return []Finding{{Status: OK, Message: "kube-apiserver is ready"}}, nil
	}
	if response.Code < http.StatusInternalServerError {
		return nil, response.err()
	}
	finding := Finding{
		Status: Problem, Message: "kube-apiserver is not ready",
		Remedy: "check its log and its readiness checks", Command: "kubectl get --raw '/readyz?verbose'",
	}
	failed := failedChecks(response.Body)
	if len(failed) > 0 {
		finding.Message += ": " + summarizeNames(failed) + " failed"
	}
	if slices.Contains(failed, "informer-sync") {
		// /readyz hides the reason for a failure, so query the individual check's endpoint.
		detail, err := insp.Paths.Get(ctx, "/readyz/informer-sync")
		if err == nil && strings.Contains(string(detail.Body), podCertificate) {
			finding.Message += "; it waits for PodCertificateRequests, which are not served after a takeover"
			finding.Remedy, finding.Command = "restart every kube-apiserver with --feature-gates=PodCertificateRequest=false", ""
		}
	}
	return []Finding{finding}, nil
}

// useRenamedGroups is the suggested fix when taking over a native API group removes a kind that the cluster needs.
const useRenamedGroups = "return the group to kube-apiserver, and run Pinnace with renamed groups (--api-group-suffix)"

// takeover checks that the control plane still works after Pinnace has taken over native API groups. The check runs even if
// Pinnace is unavailable, because the faults that it detects prevent Pinnace's pods from starting.
func takeover(ctx context.Context, insp *inspection) ([]Finding, error) {
	services, err := insp.ownAPIServices(ctx)
	if err != nil {
		return nil, err
	}
	takenOver := func(group string) bool {
		return slices.ContainsFunc(services, func(s apiService) bool { return s.Spec.Group == group })
	}
	var out []Finding
	if takenOver(appsv1.GroupName) {
		out = append(out, Finding{
			Status: Problem, Remedy: useRenamedGroups,
			Message: "Pinnace has taken over apps/v1: the cluster has no Deployments, ReplicaSets or StatefulSets, " +
				"and kube-scheduler schedules nothing after a restart",
		})
	}
	if !takenOver(certificatesv1.GroupName) {
		return append(out, insp.leftoverGates(ctx)...), nil
	}
	ends := Finding{
		Status: Warning, Message: "a takeover ends with Kubernetes 1.38, which does not start with the takeover flags",
		Remedy: "before you upgrade, move to renamed groups with nativeRequests; see " + moveFromTakeover,
	}
	// Read kube-controller-manager's flags from the static pods that kubeadm creates. Other control planes do not expose these
	// flags through the API.
	pods, err := insp.Kube.CoreV1().Pods(metav1.NamespaceSystem).List(ctx, metav1.ListOptions{LabelSelector: "component=kube-controller-manager"})
	if err != nil {
		return append(out, ends), err
	}
	for _, pod := range pods.Items {
		if runsTrustBundlePublisher(&pod) {
			out = append(out, Finding{
				Status: Problem, Message: pod.Name + " exits if it starts while Pinnace is unavailable, and then cannot create Pinnace's pods",
				Remedy: "add -" + trustBundlePublisher + " to its --controllers flag",
			})
		}
	}
	return append(out, ends), nil
}

const moveFromTakeover = "docs/operations/takeover.md#move-to-renamed-groups"

// leftoverGates warns about kubeadm's static pods that still have the feature gate setting of a former takeover.
func (insp *inspection) leftoverGates(ctx context.Context) []Finding {
	pods, err := insp.Kube.CoreV1().Pods(metav1.NamespaceSystem).List(ctx, metav1.ListOptions{LabelSelector: "tier=control-plane"})
	if err != nil {
		return nil // Pinnace works either way, so this needs no permission of its own
	}
	var names []string
	for _, pod := range pods.Items {
		if strings.Contains(commandLine(&pod), podCertificate+"=false") {
			names = append(names, pod.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []Finding{{
		Status: Warning, Message: "the PodCertificateRequest feature gate is off in " + summarizeNames(names) + ", which Kubernetes 1.38 refuses",
		Remedy: "remove the setting before you upgrade; see " + moveFromTakeover,
	}}
}

const trustBundlePublisher = "kube-apiserver-serving-clustertrustbundle-publisher-controller"

// runsTrustBundlePublisher evaluates --controllers as kube-controller-manager does: the first entry that names the controller
// takes precedence over "*".
func runsTrustBundlePublisher(pod *corev1.Pod) bool {
	var controllers []string
	for _, match := range regexp.MustCompile(`--controllers[= ]["']?([\w*,-]+)`).FindAllStringSubmatch(commandLine(pod), -1) {
		controllers = append(controllers, strings.Split(match[1], ",")...)
	}
	for _, entry := range controllers {
		if name, disabled := strings.CutPrefix(entry, "-"); name == trustBundlePublisher {
			return !disabled
		}
	}
	return len(controllers) == 0 || slices.Contains(controllers, "*")
}

func commandLine(pod *corev1.Pod) string {
	var args []string
	for _, c := range pod.Spec.Containers {
		args = slices.Concat(args, c.Command, c.Args)
	}
	return strings.Join(args, " ")
}
