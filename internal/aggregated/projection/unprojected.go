// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Outside the enabled namespaces, a user's own controller may run a DaemonSet. Pinnace says that it is not ready, so that no
// deployment tool reports a success, but only until such a controller writes the status.

// takeoverPeriod is how long a new DaemonSet is not stalled. A release may install the controller together with it.
const takeoverPeriod = 30 * time.Second

const notListed = "its namespace is no longer listed in Pinnace's --daemonset-namespaces"

// setNotEnabled sets the conditions of a source whose namespace is not enabled.
func setNotEnabled(source *appsv1.DaemonSet) {
	if hasOtherController(source) {
		source.Status.Conditions = slices.DeleteFunc(source.Status.Conditions, func(c appsv1.DaemonSetCondition) bool {
			// A former source keeps Projected, by which its privileged containers stay valid.
			return isNotEnabledCondition(c) && (c.Type != conditionProjected || !wasEnabled(source))
		})
		return
	}
	o := namespaceNotEnabled()
	o.stalled = wasEnabled(source) || time.Since(source.CreationTimestamp.Time) >= takeoverPeriod
	setOutcome(source, o)
	clearProgress(source)
}

func hasOtherController(source *appsv1.DaemonSet) bool {
	status := source.Status
	projected := findCondition(&status, conditionProjected)
	if (projected == nil && wasEnabled(source) && isPending(&status)) || (projected != nil && projected.Reason != reasonNamespaceNotEnabled) {
		return false // the status is from the time when the namespace was enabled
	}
	// A controller that has replaced the whole list would do so again after each of Pinnace's writes.
	if slices.ContainsFunc(status.Conditions, func(c appsv1.DaemonSetCondition) bool {
		return !isNotEnabledCondition(c) && (c.Type == conditionReady || c.Type == conditionStalled || projected == nil)
	}) {
		return true
	}
	if projected != nil && wasEnabled(source) {
		return status.ObservedGeneration != 0 // the other counters are the copy's last ones
	}
	status.Conditions = nil
	return !apiequality.Semantic.DeepEqual(status, appsv1.DaemonSetStatus{})
}

// isNotEnabledCondition reports whether setNotEnabled has written a condition. A patch can change the status and leave the reason.
func isNotEnabledCondition(c appsv1.DaemonSetCondition) bool {
	return c.Reason == reasonNamespaceNotEnabled && (c.Status == corev1.ConditionTrue) == (c.Type == conditionStalled)
}

// wasEnabled reports whether a source was written while its namespace was enabled.
func wasEnabled(source *appsv1.DaemonSet) bool {
	return metav1.HasAnnotation(source.ObjectMeta, recordAnnotation)
}

// hasFinalizer reports whether a source, which may be nil, has Pinnace's finalizer.
func hasFinalizer(source *appsv1.DaemonSet) bool {
	return source != nil && slices.Contains(source.Finalizers, finalizer)
}

// mayStillRun reports whether a source, which may be nil, has had a copy. Pinnace may have neither the key nor a RoleBinding to check.
func mayStillRun(source *appsv1.DaemonSet) bool {
	return hasFinalizer(source) && unverifiedRecord(source.Annotations[recordAnnotation]).mayHaveCopy()
}

// unprojectedWrite validates a write in a namespace that is not enabled. old is nil for a creation.
func (c clusterAdmission) unprojectedWrite(ctx context.Context, source, old *appsv1.DaemonSet) error {
	if mayStillRun(old) {
		if !hasSameContent(source, old) {
			return c.forbidden(source, "the change would not reach its pods, because "+notListed+
				`. Enable the namespace again, or delete this DaemonSet with "--cascade=orphan" and change the native one`)
		}
		if !hasFinalizer(source) {
			warnOfRemovedFinalizer(ctx, source.Name)
		}
		return nil
	}
	if old == nil || (!hasOtherController(source) && (source.Generation != old.Generation || requestsAdoption(source, old))) {
		warnNotProjected(ctx, namespaceNotEnabled().message)
	}
	return nil
}

// unprojectedDeletion validates a deletion in a namespace that is not enabled.
func (c clusterAdmission) unprojectedDeletion(ctx context.Context, source *appsv1.DaemonSet, policy metav1.DeletionPropagation) error {
	if !mayStillRun(source) {
		return nil
	}
	if policy != metav1.DeletePropagationOrphan && source.DeletionTimestamp == nil {
		return c.forbidden(source, "its pods would keep running, because "+notListed+
			`. Enable the namespace again, or delete this DaemonSet with "--cascade=orphan", and then the native one`)
	}
	warn(ctx, fmt.Sprintf("if there is a native DaemonSet %q, it and its pods keep running, because %s", source.Name, notListed))
	return nil
}
