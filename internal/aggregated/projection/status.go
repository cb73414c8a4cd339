// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const conditionProjected appsv1.DaemonSetConditionType = "Projected"

// These reasons are used in the Projected condition and in Events on the source DaemonSet.
const (
	reasonSynced              = "Synced"
	reasonNamespaceNotEnabled = "NamespaceNotEnabled"
	reasonOutlivedNamespace   = "OutlivedNamespace"
	reasonNotAuthorized       = "NotAuthorized"
	reasonNameConflict        = "NameConflict"
	reasonSourceOutdated      = "SourceOutdated"
	reasonCopyMissing         = "CopyMissing"
	reasonCopyFailed          = "CopyFailed"
)

// These reasons are used in Events on the native copy.
const (
	reasonReverted      = "Reverted"
	reasonSourceMissing = "SourceMissing"
)

type outcome struct{ reason, message string }

func copyFailed(err error) outcome {
	return outcome{reasonCopyFailed, fmt.Sprintf("%.1024s", err.Error())}
}

// needsAdoption returns a condition whose message ends with the kubectl command that requests adoption.
func (p *Projector) needsAdoption(source *appsv1.DaemonSet, reason, explanation string) outcome {
	return outcome{reason, fmt.Sprintf("%s: kubectl annotate -n %s %s %s=true",
		explanation, source.Namespace, p.sources.qualifiedName(source.Name), adoptAnnotation)}
}

func (p *Projector) notAuthorized(source *appsv1.DaemonSet) outcome {
	return p.needsAdoption(source, reasonNotAuthorized,
		"This DaemonSet was written while projection was off, so its author's permissions were not checked. Review it, then run")
}

func setCondition(status *appsv1.DaemonSetStatus, o outcome) bool {
	condition := appsv1.DaemonSetCondition{
		Type: conditionProjected, Status: corev1.ConditionFalse, Reason: o.reason, Message: o.message, LastTransitionTime: metav1.Now(),
	}
	if o.reason == reasonSynced {
		condition.Status = corev1.ConditionTrue
	}
	i := slices.IndexFunc(status.Conditions, func(c appsv1.DaemonSetCondition) bool { return c.Type == conditionProjected })
	if i < 0 {
		status.Conditions = append(status.Conditions, condition)
		return true
	}
	old := status.Conditions[i]
	if old.Status == condition.Status {
		condition.LastTransitionTime = old.LastTransitionTime
	}
	status.Conditions[i] = condition
	return old != condition
}

// mirrorStatus copies the pod counts from the native DaemonSet's status to the source DaemonSet's status. upToDate is true if the
// native DaemonSet already has the source's current spec.
func mirrorStatus(source, native *appsv1.DaemonSet, upToDate bool) {
	status := native.Status
	// Keep the source's collisionCount, which must never decrease. The copy's count restarts from zero if the copy is recreated.
	status.Conditions, status.CollisionCount = source.Status.Conditions, source.Status.CollisionCount
	status.ObservedGeneration = source.Status.ObservedGeneration
	if upToDate && native.Status.ObservedGeneration >= native.Generation {
		status.ObservedGeneration = source.Generation
	} else if status.ObservedGeneration >= source.Generation {
		// Lower observedGeneration, so that a recreated or reverted copy does not look like a completed rollout.
		status.ObservedGeneration = source.Generation - 1
	}
	source.Status = status
}
