// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apiserver/pkg/admission"
)

// Outside the enabled namespaces, a user's own controller may run a DaemonSet. Pinnace says that it is stalled, so that no
// deployment tool reports a success, but only until such a controller writes the status.

// setNotEnabled sets the conditions of a source whose namespace is not enabled.
func setNotEnabled(source *appsv1.DaemonSet) {
	if hasOtherController(&source.Status) {
		withdrawVerdict(&source.Status)
		return
	}
	setOutcome(source, namespaceNotEnabled())
	clearProgress(source)
}

func hasOtherController(status *appsv1.DaemonSetStatus) bool {
	projected := findCondition(status, conditionProjected)
	if projected != nil && projected.Reason != reasonNamespaceNotEnabled {
		return false // the status is from the time when the namespace was enabled
	}
	if len(status.Conditions) == 0 {
		return !apiequality.Semantic.DeepEqual(status, &appsv1.DaemonSetStatus{}) // Pinnace writes no counters without conditions
	}
	return status.ObservedGeneration != 0 || slices.ContainsFunc(status.Conditions, func(c appsv1.DaemonSetCondition) bool {
		// A controller that has replaced the whole list would do so again after each of Pinnace's writes.
		return !isOwnVerdict(c) && (c.Type == conditionReady || c.Type == conditionStalled || projected == nil)
	})
}

// isOwnVerdict also checks the status, because a patch can change it and leave the reason.
func isOwnVerdict(c appsv1.DaemonSetCondition) bool {
	negative := (c.Type == conditionReady && c.Status == corev1.ConditionFalse) || (c.Type == conditionStalled && c.Status == corev1.ConditionTrue)
	return negative && (c.Reason == reasonNamespaceNotEnabled || c.Message == pendingMessage)
}

func withdrawVerdict(status *appsv1.DaemonSetStatus) {
	status.Conditions = slices.DeleteFunc(status.Conditions, isOwnVerdict)
}

// wasProjected reports whether a source, which may be nil, was written while its namespace was enabled.
func wasProjected(source *appsv1.DaemonSet) bool {
	return source != nil && slices.Contains(source.Finalizers, finalizer)
}

// saysNotEnabled reports whether setNotEnabled has written a condition.
func saysNotEnabled(c appsv1.DaemonSetCondition) bool {
	return isOwnVerdict(c) || (c.Type == conditionProjected && c.Reason == reasonNamespaceNotEnabled)
}

// formerSources is the admission of a server without projection. That server follows no status, so the other controller's own
// write must remove the conditions that an earlier configuration has left.
type formerSources struct{}

// Handles implements admission.Interface.
func (formerSources) Handles(operation admission.Operation) bool {
	return operation == admission.Update || operation == admission.Delete
}

// Admit implements admission.MutationInterface.
func (formerSources) Admit(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	if source, ok := a.GetObject().(*appsv1.DaemonSet); ok && a.GetSubresource() == "status" && hasOtherController(&source.Status) {
		withdrawVerdict(&source.Status)
	}
	return nil
}

// Validate implements admission.ValidationInterface. It warns that a write no longer reaches the pods.
func (formerSources) Validate(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	if old, _ := a.GetOldObject().(*appsv1.DaemonSet); wasProjected(old) {
		source, _ := a.GetObject().(*appsv1.DaemonSet)
		warnNotEnabled(ctx, source, old)
	}
	return nil
}
