// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apps

import (
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pinnace-io/pinnace/pkg/apis/podtemplate"
)

const defaultRevisionHistoryLimit int32 = 10

// SetDefaults_DaemonSet defaults the update strategy to RollingUpdate with maxUnavailable 1 and maxSurge 0, and
// revisionHistoryLimit to 10. It also defaults the pod template. Other update strategies get no rollingUpdate defaults.
//
// It matches SetObjectDefaults_DaemonSet in pkg/apis/apps/v1 of k8s.io/kubernetes.
func SetDefaults_DaemonSet(ds *appsv1.DaemonSet) {
	setUpdateStrategyDefaults(&ds.Spec.UpdateStrategy)
	if ds.Spec.RevisionHistoryLimit == nil {
		limit := defaultRevisionHistoryLimit
		ds.Spec.RevisionHistoryLimit = &limit
	}
	podtemplate.SetDefaults(&ds.Spec.Template)
}

func setUpdateStrategyDefaults(strategy *appsv1.DaemonSetUpdateStrategy) {
	if strategy.Type == "" {
		strategy.Type = appsv1.RollingUpdateDaemonSetStrategyType
	}
	if strategy.Type != appsv1.RollingUpdateDaemonSetStrategyType {
		return
	}
	if strategy.RollingUpdate == nil {
		strategy.RollingUpdate = &appsv1.RollingUpdateDaemonSet{}
	}
	if strategy.RollingUpdate.MaxUnavailable == nil {
		one := intstr.FromInt32(1)
		strategy.RollingUpdate.MaxUnavailable = &one
	}
	if strategy.RollingUpdate.MaxSurge == nil {
		zero := intstr.FromInt32(0)
		strategy.RollingUpdate.MaxSurge = &zero
	}
}
