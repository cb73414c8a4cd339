// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apps

import (
	"fmt"
	"maps"

	appsv1 "k8s.io/api/apps/v1"
	extensionsv1beta1 "k8s.io/api/extensions/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
)

// RegisterConversions registers the legacy extensions/v1beta1 DaemonSet, and the internal version of extensions that
// kube-apiserver also registers. Both keep the group name extensions even if apps is renamed.
func RegisterConversions(scheme *runtime.Scheme, _ schema.GroupVersion) error {
	old := extensionsv1beta1.SchemeGroupVersion
	scheme.AddKnownTypes(schema.GroupVersion{Group: old.Group, Version: runtime.APIVersionInternal}, &appsv1.DaemonSet{})
	if err := builtin.RegisterOldVersion(scheme, old, fromExtensions); err != nil {
		return fmt.Errorf("DaemonSet of %s: %w", old, err)
	}
	return nil
}

// fromExtensions converts an extensions/v1beta1 DaemonSet to apps/v1. The old version stores the template generation
// in a spec field instead of an annotation. It also has different defaults: the selector and labels come from the
// template, and the update strategy is OnDelete.
//
// It matches the defaults and conversions of pkg/apis/extensions/v1beta1 in k8s.io/kubernetes.
func fromExtensions(old *extensionsv1beta1.DaemonSet, ds *appsv1.DaemonSet) {
	ds.ObjectMeta = old.ObjectMeta
	ds.Spec = appsv1.DaemonSetSpec{
		Selector: old.Spec.Selector,
		Template: old.Spec.Template,
		UpdateStrategy: appsv1.DaemonSetUpdateStrategy{
			Type:          appsv1.DaemonSetUpdateStrategyType(old.Spec.UpdateStrategy.Type),
			RollingUpdate: (*appsv1.RollingUpdateDaemonSet)(old.Spec.UpdateStrategy.RollingUpdate),
		},
		MinReadySeconds:      old.Spec.MinReadySeconds,
		RevisionHistoryLimit: old.Spec.RevisionHistoryLimit,
	}
	ds.Status = statusFromExtensions(&old.Status)
	SetTemplateGeneration(ds, old.Spec.TemplateGeneration)

	if labels := ds.Spec.Template.Labels; labels != nil {
		if ds.Spec.Selector == nil {
			ds.Spec.Selector = &metav1.LabelSelector{MatchLabels: maps.Clone(labels)}
		}
		if len(ds.Labels) == 0 {
			ds.Labels = maps.Clone(labels)
		}
	}
	if ds.Spec.UpdateStrategy.Type == "" {
		ds.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
	}
	SetDefaults_DaemonSet(ds)
}

func statusFromExtensions(old *extensionsv1beta1.DaemonSetStatus) appsv1.DaemonSetStatus {
	status := appsv1.DaemonSetStatus{
		CurrentNumberScheduled: old.CurrentNumberScheduled,
		NumberMisscheduled:     old.NumberMisscheduled,
		DesiredNumberScheduled: old.DesiredNumberScheduled,
		NumberReady:            old.NumberReady,
		ObservedGeneration:     old.ObservedGeneration,
		UpdatedNumberScheduled: old.UpdatedNumberScheduled,
		NumberAvailable:        old.NumberAvailable,
		NumberUnavailable:      old.NumberUnavailable,
		CollisionCount:         old.CollisionCount,
	}
	for _, condition := range old.Conditions {
		status.Conditions = append(status.Conditions, appsv1.DaemonSetCondition{
			Type:               appsv1.DaemonSetConditionType(condition.Type),
			Status:             condition.Status,
			LastTransitionTime: condition.LastTransitionTime,
			Reason:             condition.Reason,
			Message:            condition.Message,
		})
	}
	return status
}
