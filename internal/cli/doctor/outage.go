// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// refine adds to an outage of the server what its pods and its etcd reveal.
func (insp *inspection) refine(ctx context.Context, o outage) outage {
	// Without pods, the general remedy stands.
	pods, _ := insp.pods(ctx)
	pods = activePods(pods)
	if len(pods) == 0 || (o.do != showPods && o.do != allowTraffic) {
		return o
	}
	if !slices.ContainsFunc(pods, isReady) {
		if failure := insp.unreadyCause(ctx, pods); failure.what != "" {
			o.what += ", because " + failure.what
			o.remedy = failure.remedy
			o.command = ""
			return o
		}
		if o.do == showPods {
			o.remedy = "check the pods, and their etcd, without which none is ready"
		}
	}
	if o.do == allowTraffic {
		o.remedy = insp.trafficRemedy(newestOf(pods))
	}
	return o
}

func isReady(pod corev1.Pod) bool {
	return podCondition(&pod, corev1.PodReady).Status == corev1.ConditionTrue
}

func (insp *inspection) trafficRemedy(pod serverPod) string {
	if pod.Spec.HostNetwork {
		return fmt.Sprintf("allow traffic from kube-apiserver to TCP port %d of the nodes, because the pods use hostNetwork", pod.securePort())
	}
	remedy := fmt.Sprintf("allow traffic from kube-apiserver to TCP port %d of the pods in firewalls and NetworkPolicies; "+
		"if the control plane has no route to pods, run them with hostNetwork", pod.securePort())
	if !insp.Server.isCustom() {
		remedy += "; see docs/operations/helm-values.md#host-network"
	}
	return remedy
}

// unreadyCause explains why the pods are unready. It returns the zero value if there is no evidence.
func (insp *inspection) unreadyCause(ctx context.Context, unready []corev1.Pod) cause {
	// The etcd check reports this error.
	members, _ := insp.etcdPods(ctx)
	ready := slices.DeleteFunc(activePods(members), func(pod corev1.Pod) bool { return !isReady(pod) })
	if len(members) > 0 && len(ready) <= etcdMembers/2 {
		if insp.etcdIsForming(ctx, members) {
			return cause{what: etcdJoining, remedy: "try again in a minute"}
		}
		return cause{what: "the bundled etcd has no quorum", remedy: "see the etcd check"}
	}
	i := slices.IndexFunc(unready, func(pod corev1.Pod) bool { return pod.Status.Phase == corev1.PodRunning })
	if i < 0 {
		return cause{}
	}
	// A pod's status does not say which check fails. Leave time for the rest of the check, in case the pod is unreachable.
	ctx, cancel := context.WithTimeout(ctx, insp.Timeout*3/4)
	defer cancel()
	pod := serverPod{unready[i]}
	path := fmt.Sprintf("/api/v1/namespaces/%s/pods/https:%s:%d/proxy/readyz", pod.Namespace, pod.Name, pod.securePort())
	response, err := insp.Paths.Get(ctx, path)
	if err != nil {
		return cause{}
	}
	return explainChecks(pod.Name, failedChecks(response.Body))
}

// explainChecks returns the cause of a replica's failed readiness checks, or the zero value.
func explainChecks(replica string, failed []string) cause {
	switch {
	case slices.Contains(failed, "etcd"), slices.Contains(failed, "etcd-readiness"):
		return cause{
			what:   replica + " cannot use its etcd",
			remedy: "check the etcd in --etcd-servers, the pods' connection to it, and their client certificate",
		}
	case slices.Contains(failed, "access-reviews"):
		return cause{
			what: "kube-apiserver rejects the credential of " + replica + ", or refuses its access reviews",
			remedy: "if the cluster's service account key or the ServiceAccount was replaced, delete the pods, or renew the credential in " +
				"--kubeconfig; otherwise check the log, and the binding to system:auth-delegator",
		}
	}
	return cause{}
}
