// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testcluster

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/envtest/launcher"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/internal/kube/privileged"
)

// unprojected returns the renamed DaemonSets that have no current native copy, for which the snapshot shows no problem.
func (c *Cluster) unprojected(ctx context.Context, client kubernetes.Interface) (findings []finding, _ error) {
	if c.aggregated == nil {
		return nil, nil
	}
	group := kubegroups.WithSuffix(appsv1.GroupName, cmp.Or(c.aggregated.GroupSuffix, launcher.ChartSuffix))
	body, err := client.AppsV1().RESTClient().Get().AbsPath("/apis", group, "v1/daemonsets").SetHeader("Accept", runtime.ContentTypeJSON).DoRaw(ctx)
	if err != nil {
		return nil, err
	}
	var sources appsv1.DaemonSetList
	if err := json.Unmarshal(body, &sources); err != nil {
		return nil, err
	}
	for _, source := range sources.Items {
		name := fmt.Sprintf("DaemonSet.%s %s/%s", group, source.Namespace, source.Name)
		for _, condition := range source.Status.Conditions {
			if condition.Type == privileged.ConditionProjected && condition.Status == corev1.ConditionFalse {
				findings = append(findings, finding{name, "not projected", condition.Message})
			}
		}
	}
	return findings, nil
}
