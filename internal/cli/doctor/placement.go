// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// placement warns if the loss of one node or zone would stop the API.
func placement(ctx context.Context, insp *inspection) ([]Finding, error) {
	members, err := insp.etcdPods(ctx)
	if err != nil {
		return nil, nil //nolint:nilerr // the etcd check reports it
	}
	replicas, _ := insp.pods(ctx) // the readiness check reports an error
	replicas = slices.DeleteFunc(activePods(replicas), func(pod corev1.Pod) bool { return pod.Spec.NodeName == "" })
	var out []Finding
	for _, workload := range []struct {
		pods []corev1.Pod
		// fatal is the number of pods whose loss stops the API.
		fatal        int
		what, remedy string
	}{
		{members, etcdMembers/2 + 1, "etcd's quorum", "give each member its own %s; see docs/operations/etcd.md#placement"},
		{replicas, len(replicas), "every replica", "run at least two replicas, and provide another %s; then restart the Deployment"},
	} {
		domain, err := insp.sharedDomain(ctx, workload.pods, workload.fatal)
		if err != nil {
			return out, err
		}
		if domain != nil {
			out = append(out, Finding{
				Status:  Warning,
				Message: fmt.Sprintf("%s %s holds %s (%s), so its loss stops the API", domain.kind, domain.name, workload.what, joinNames(domain.pods)),
				Remedy:  fmt.Sprintf(workload.remedy, domain.kind),
			})
		}
	}
	return out, nil
}

// failureDomain is a node or a zone.
type failureDomain struct {
	kind, name string
	pods       []string
}

// sharedDomain returns the node, or else the zone, that has at least count of the pods. It returns nil if there is none.
func (insp *inspection) sharedDomain(ctx context.Context, pods []corev1.Pod, count int) (*failureDomain, error) {
	byNode, byZone := map[string][]string{}, map[string][]string{}
	for _, pod := range pods {
		byNode[pod.Spec.NodeName] = append(byNode[pod.Spec.NodeName], pod.Name)
	}
	delete(byNode, "")
	if domain := domainWith(count, "node", byNode); domain != nil {
		return domain, nil
	}
	for name, names := range byNode {
		node, err := insp.Kube.CoreV1().Nodes().Get(ctx, name, metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if zone := node.Labels[corev1.LabelTopologyZone]; zone != "" {
			byZone[zone] = append(byZone[zone], names...)
		}
	}
	return domainWith(count, "zone", byZone), nil
}

func domainWith(count int, kind string, pods map[string][]string) *failureDomain {
	for _, name := range slices.Sorted(maps.Keys(pods)) {
		if len(pods[name]) >= count {
			return &failureDomain{kind: kind, name: name, pods: slices.Sorted(slices.Values(pods[name]))}
		}
	}
	return nil
}
