// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apps

import (
	"strconv"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/pinnace-io/pinnace/pkg/apis/podtemplate"
)

// NewDaemonSet returns an empty, normalized DaemonSet. The server uses it to create the object in a watch bookmark event.
func NewDaemonSet() *appsv1.DaemonSet {
	ds := &appsv1.DaemonSet{}
	SetTemplateGeneration(ds, 0)
	return ds
}

// NormalizeDaemonSet reproduces the visible effects of kube-apiserver's conversion from v1 to its internal type and
// back (pkg/apis/apps/v1/conversion.go in k8s.io/kubernetes):
//
//   - The deprecated.daemonset.template.generation annotation is put in canonical form, and defaults to "0".
//   - If updateStrategy.rollingUpdate is set, its unset values become 0.
//   - The pod template is normalized.
//
// If the annotation is not a decimal int64, it returns the error of strconv.ParseInt, as upstream does, and leaves ds
// unchanged. It never modifies the maps or structs that ds points to, because a patched object may share them with the
// watch cache. It is idempotent.
func NormalizeDaemonSet(ds *appsv1.DaemonSet) error {
	var generation int64
	if value, ok := ds.Annotations[appsv1.DeprecatedTemplateGeneration]; ok {
		parsed, err := strconv.ParseInt(value, 10, 64)
		if err != nil {
			return err
		}
		generation = parsed
	}
	if err := podtemplate.Normalize(&ds.Spec.Template); err != nil {
		return err
	}
	SetTemplateGeneration(ds, generation)
	normalizeRollingUpdate(&ds.Spec.UpdateStrategy)
	return nil
}

// normalizeRollingUpdate sets a nil maxUnavailable or maxSurge to 0. kube-apiserver does the same, because its internal type does
// not use pointers for these fields.
func normalizeRollingUpdate(strategy *appsv1.DaemonSetUpdateStrategy) {
	rolling := strategy.RollingUpdate
	if rolling == nil || (rolling.MaxUnavailable != nil && rolling.MaxSurge != nil) {
		return
	}
	maxUnavailable, maxSurge := valuesOf(rolling)
	strategy.RollingUpdate = &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &maxUnavailable, MaxSurge: &maxSurge}
}
