// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/component-helpers/node/util/sysctl"
	schedulinghelpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/klog/v2"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	"k8s.io/kubernetes/pkg/scheduler"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/tainttoleration"
)

// safeSysctls returns those that a kubelet allows by default, on a current kernel. Its own list would link most of it.
func safeSysctls() []string {
	return []string{
		"kernel.shm_rmid_forced",
		"net.ipv4.ip_local_port_range",
		"net.ipv4.ip_local_reserved_ports",
		"net.ipv4.ip_unprivileged_port_start",
		"net.ipv4.ping_group_range",
		"net.ipv4.tcp_fin_timeout",
		"net.ipv4.tcp_keepalive_intvl",
		"net.ipv4.tcp_keepalive_probes",
		"net.ipv4.tcp_keepalive_time",
		"net.ipv4.tcp_notsent_lowat",
		"net.ipv4.tcp_rmem",
		"net.ipv4.tcp_slow_start_after_idle",
		"net.ipv4.tcp_syncookies",
		"net.ipv4.tcp_wmem",
	}
}

// admit returns why the kubelet's admission would reject a pod, or nil.
func (k *kubelet) admit(ctx context.Context, pod *corev1.Pod, node *corev1.Node) *obstacle {
	if found := cmp.Or(checkSysctls(pod), checkOS(pod, node)); found != nil || isScheduled(pod) {
		return found
	}
	return k.reserve(ctx, pod, node) // the pod names its node itself, so the scheduler has not checked it
}

// checkSysctls leaves host namespaces to the API server, which refuses their sysctls.
func checkSysctls(pod *corev1.Pod) *obstacle {
	if pod.Spec.SecurityContext == nil {
		return nil
	}
	for _, setting := range pod.Spec.SecurityContext.Sysctls {
		if name := sysctl.NormalizeName(setting.Name); !slices.Contains(safeSysctls(), name) {
			return rejection("SysctlForbidden", fmt.Sprintf("forbidden sysctl: %q not allowlisted", name))
		}
	}
	return nil
}

func checkOS(pod *corev1.Pod, node *corev1.Node) *obstacle {
	nodeOS := cmp.Or(node.Labels[corev1.LabelOSStable], string(corev1.Linux))
	if label, found := pod.Labels[corev1.LabelOSStable]; found && label != nodeOS {
		return rejection("PodOSSelectorNodeLabelDoesNotMatch", "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label")
	}
	if pod.Spec.OS != nil && string(pod.Spec.OS.Name) != nodeOS {
		return rejection("PodOSNotSupported", "Failed to admit pod as the OS field doesn't match node OS")
	}
	return nil
}

func failedPredicate(name, cause string) *obstacle {
	return rejection(name, fmt.Sprintf("Predicate %s failed: %s", name, cause))
}

// reserve takes the node's resources and ports for a pod, if it fits.
func (k *kubelet) reserve(ctx context.Context, pod *corev1.Pod, node *corev1.Node) *obstacle {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.admitted[node.Name].Has(pod.UID) {
		return nil
	}
	_, untolerated := schedulinghelpers.FindMatchingUntoleratedTaint(klog.FromContext(ctx), node.Spec.Taints, pod.Spec.Tolerations,
		func(taint *corev1.Taint) bool { return taint.Effect == corev1.TaintEffectNoExecute }, true)
	if untolerated {
		return failedPredicate(tainttoleration.Name, tainttoleration.ErrReasonNotMatch)
	}
	info := framework.NewNodeInfo()
	info.SetNode(node)
	admitted := sets.New[types.UID]()
	for _, other := range k.podsOn(node.Name) {
		holdsResources := isScheduled(other) || k.admitted[node.Name].Has(other.UID)
		if holdsResources && other.UID != pod.UID && !podutil.IsPodTerminal(other) {
			info.AddPod(other)
			admitted.Insert(other.UID)
		}
	}
	failures := scheduler.AdmissionCheck(pod, info, false)
	if len(failures) == 0 {
		k.admitted[node.Name] = admitted.Insert(pod.UID)
		return nil
	}
	lacking := failures[0].InsufficientResource
	if lacking == nil {
		return failedPredicate(failures[0].Name, failures[0].Reason)
	}
	return rejection("OutOf"+string(lacking.ResourceName), fmt.Sprintf(
		"Node didn't have enough resource: %s, requested: %d, used: %d, capacity: %d",
		lacking.ResourceName, lacking.Requested, lacking.Used, lacking.Capacity))
}
