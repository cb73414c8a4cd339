// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// These describe the bundled etcd's StatefulSet.
const (
	etcdName          = "pinnace-etcd"
	etcdMembers       = 3
	etcdInitContainer = "prepare"
)

// bundledEtcd checks the pods of the bundled etcd, if there are any. Pinnace works with two of the three, so no other check
// notices a lost member.
func bundledEtcd(ctx context.Context, insp *inspection) ([]Finding, error) {
	pods, err := insp.etcdPods(ctx)
	if err != nil || len(pods) == 0 {
		return nil, err
	}
	kubectl := "kubectl --namespace " + insp.Service.Namespace
	var out []Finding
	for n := range etcdMembers {
		name := fmt.Sprintf("%s-%d", etcdName, n)
		i := slices.IndexFunc(pods, func(pod corev1.Pod) bool { return pod.Name == name })
		if i < 0 {
			out = append(out, Finding{
				Status: Problem, Message: "there is no pod " + name,
				Remedy: "check the StatefulSet's replicas and Events", Command: kubectl + " describe statefulset " + etcdName,
			})
		} else if pod := &pods[i]; pod.DeletionTimestamp != nil || !isReady(*pod) {
			out = append(out, insp.unreadyEtcdMember(ctx, pod, kubectl))
		}
	}
	switch ready := etcdMembers - len(out); {
	case ready == etcdMembers:
		return []Finding{{Status: OK, Message: fmt.Sprintf("all %d members of the bundled etcd are ready", ready)}}, nil
	case insp.etcdIsForming(ctx, pods):
		for i := range out {
			out[i].Status = Warning
		}
		return slices.Insert(out, 0, Finding{
			Status: Warning, Message: fmt.Sprintf("%s: %d of %d are ready", etcdJoining, ready, etcdMembers), Remedy: "try again in a minute",
		}), nil
	case ready > etcdMembers/2:
		out[0].Message = "etcd is degraded, and loses its quorum if another member fails: " + out[0].Message
		return out, nil
	default:
		return slices.Insert(out, 0, Finding{
			Status: Problem, Message: fmt.Sprintf("etcd has no quorum: %d of %d members are ready", ready, etcdMembers),
			Remedy: "bring the members back, and delete no volume, because it may hold the only copy of the data; see docs/operations/etcd.md",
		}), nil
	}
}

const (
	etcdJoining = "the members of the bundled etcd are joining"
	// etcdFormingTime is how long a new etcd can take to get its volumes and images, and to form a cluster.
	etcdFormingTime = 3 * time.Minute
	// installTime is how long it can take to create the objects of an installation.
	installTime = 30 * time.Second
)

// etcdIsForming reports whether the installation is new, and etcd has its first pods, of which none has failed.
func (insp *inspection) etcdIsForming(ctx context.Context, members []corev1.Pod) bool {
	service, err := insp.service(ctx)
	if err != nil || len(members) != etcdMembers || time.Since(service.CreationTimestamp.Time)+insp.clockOffset > etcdFormingTime {
		return false
	}
	hasFailed := func(c corev1.ContainerStatus) bool {
		if waiting := c.State.Waiting; waiting != nil && waiting.Reason != "ContainerCreating" && waiting.Reason != "PodInitializing" {
			return true
		}
		return c.RestartCount > 0 || (c.State.Terminated != nil && c.State.Terminated.ExitCode != 0)
	}
	return !slices.ContainsFunc(members, func(pod corev1.Pod) bool {
		replaced := pod.DeletionTimestamp != nil || pod.CreationTimestamp.Sub(service.CreationTimestamp.Time).Abs() > installTime
		return replaced || slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), hasFailed)
	})
}

func (insp *inspection) etcdPods(ctx context.Context) ([]corev1.Pod, error) {
	options := metav1.ListOptions{LabelSelector: "app.kubernetes.io/name=" + etcdName}
	list, err := insp.Kube.CoreV1().Pods(insp.Service.Namespace).List(ctx, options)
	if err != nil {
		return nil, err
	}
	return list.Items, nil
}

func podCondition(pod *corev1.Pod, kind corev1.PodConditionType) corev1.PodCondition {
	for _, c := range pod.Status.Conditions {
		if c.Type == kind {
			return c
		}
	}
	return corev1.PodCondition{}
}

// unreadyEtcdMember explains why a member's pod is not ready.
func (insp *inspection) unreadyEtcdMember(ctx context.Context, pod *corev1.Pod, kubectl string) Finding {
	problem := func(message, remedy, command string) Finding {
		return Finding{Status: Problem, Message: pod.Name + " " + message, Remedy: remedy, Command: kubectl + " " + command}
	}
	describe, logs := "describe pod "+pod.Name, "logs "+pod.Name+" --container "
	if node := pod.Spec.NodeName; insp.nodeIsUnreachable(ctx, node) {
		return Finding{
			Status: Problem, Message: fmt.Sprintf("%s is on node %s, which does not respond", pod.Name, node),
			Remedy:  "start the node; only if it is gone for good (docs/operations/etcd.md#a-node-that-is-gone), delete it",
			Command: "kubectl delete node " + node,
		}
	}
	if pod.DeletionTimestamp != nil {
		return problem("is terminating", "if this lasts, check its node", describe)
	}
	if c := podCondition(pod, corev1.PodScheduled); c.Status == corev1.ConditionFalse {
		return problem(fmt.Sprintf("cannot be scheduled: %q", c.Message),
			"provide a node, or replace the member's volume if it is lost (docs/operations/etcd.md#one-lost-volume)", describe)
	}
	// A rollout stops at the first member that fails, but any pod that is recreated gets the same template.
	const keepOthers = "; until then delete no healthy pod of etcd, because it may not start again"
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		failed := c.State.Terminated != nil || (c.State.Waiting != nil && c.State.Waiting.Reason == "CrashLoopBackOff")
		switch {
		case c.Name == etcdInitContainer && c.State.Running != nil:
			return problem("is waiting to join"+insp.etcdWaitReason(ctx, pod), "its log says what it needs", logs+c.Name)
		case c.Ready: // an init container that has completed
		case failed && c.Name == etcdInitContainer:
			return problem("cannot prepare its data",
				"fix the cause in its log, such as a Pinnace image that is older than the manifests or a volume that is not writable"+keepOthers, logs+c.Name)
		case failed: // the kubelet restarts etcd without running the init container again
			return problem("keeps exiting", "delete the pod, which rejoins if its volume is empty; if it still exits, read its log and see "+
				"docs/operations/etcd.md#one-lost-volume", "delete pod "+pod.Name)
		case c.State.Waiting != nil:
			return problem(fmt.Sprintf("has not started (%s)", c.State.Waiting.Reason), "check its volume and images in its Events"+keepOthers, describe)
		case c.State.Running != nil:
			return problem("is running, but is not part of a quorum", "check its node and its connections to the other members", logs+c.Name)
		}
	}
	return problem("is not ready", "check its node and its Events", describe)
}

// nodeIsUnreachable reports whether a node has stopped reporting its status. Its pods cannot finish terminating then.
func (insp *inspection) nodeIsUnreachable(ctx context.Context, name string) bool {
	node, err := insp.Kube.CoreV1().Nodes().Get(ctx, name, metav1.GetOptions{})
	return err == nil && slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionUnknown
	})
}

// etcdWaitReason returns the reason that the init container logged last, as a suffix for a message. It returns "" if there is
// none, or if the user cannot read logs.
func (insp *inspection) etcdWaitReason(ctx context.Context, pod *corev1.Pod) string {
	path := fmt.Sprintf("/api/v1/namespaces/%s/pods/%s/log?container=%s&tailLines=1", pod.Namespace, pod.Name, etcdInitContainer)
	response, err := insp.Paths.Get(ctx, path)
	if err != nil || response.Code != http.StatusOK {
		return ""
	}
	reason, found := strings.CutPrefix(strings.TrimSpace(string(response.Body)), "Waiting: ")
	if !found {
		return ""
	}
	return ": " + strconv.Quote(reason)
}
