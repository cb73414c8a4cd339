// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/aggregated/leftovers"
	"github.com/pinnace-io/pinnace/internal/kube/privileged"
)

// The conditions of a source. kstatus, the library with which Helm and Flux wait, reads a DaemonSet's counters only in the group
// apps. In any other group it waits while Ready is false, and gives up if Stalled is true.
const (
	conditionProjected                               = privileged.ConditionProjected
	conditionReady     appsv1.DaemonSetConditionType = "Ready"
	conditionStalled   appsv1.DaemonSetConditionType = "Stalled"
)

// These reasons are used only in the Ready condition.
const (
	reasonPending    = "Pending"
	reasonRollingOut = "RollingOut"
	reasonRolledOut  = "RolledOut"
)

// These reasons are used in all conditions and in Events on the source DaemonSet.
const (
	reasonSynced              = "Synced"
	reasonNamespaceNotEnabled = "NamespaceNotEnabled"
	reasonOutlivedNamespace   = "OutlivedNamespace"
	reasonNotAuthorized       = "NotAuthorized"
	reasonNameConflict        = "NameConflict"
	reasonSourceOutdated      = "SourceOutdated"
	reasonCopyMissing         = "CopyMissing"
	reasonCopyFailed          = "CopyFailed"
	reasonCopyDelayed         = "CopyDelayed"
)

// These reasons are used in Events on the native copy.
const (
	reasonDetached      = "Detached"
	reasonReverted      = "Reverted"
	reasonSourceMissing = "SourceMissing"
)

type outcome struct {
	reason, message string
	// stalled is true if a person must act.
	stalled bool
}

func namespaceNotEnabled() outcome {
	return outcome{
		reason:  reasonNamespaceNotEnabled,
		message: "This DaemonSet is only stored and runs no pods, because its namespace is not listed in Pinnace's --daemonset-namespaces.",
	}
}

func copyFailed(err error) outcome {
	return outcome{reason: reasonCopyFailed, message: fmt.Sprintf("%.1024s", err.Error())}
}

// needsAdoption returns a condition whose message ends with the kubectl command that requests adoption.
func (p *Projector) needsAdoption(source *appsv1.DaemonSet, reason, explanation string) outcome {
	return outcome{reason: reason, stalled: true, message: explanation + ": " + p.adoptCommand(source)}
}

func (p *Projector) adoptCommand(source *appsv1.DaemonSet) string {
	return fmt.Sprintf("kubectl annotate -n %s %s %s=true", source.Namespace, p.sources.qualifiedName(source.Name), adoptAnnotation)
}

// applyAndAdoptCommand returns one request for both, because an adoption by itself would roll the pods back to the stored spec.
func applyAndAdoptCommand(source *appsv1.DaemonSet, keep bool) string {
	annotations := adoptAnnotation + "=true"
	if keep {
		annotations += " " + leftovers.KeepAnnotation + "=true"
	}
	return fmt.Sprintf("kubectl annotate --local -f MANIFEST %s -o yaml | kubectl apply -n %s -f -", annotations, source.Namespace)
}

func (p *Projector) synced(source, native *appsv1.DaemonSet, r record) outcome {
	message := "The native DaemonSet of the same name is up to date."
	// If v0.6.0 wrote the record last, the copy can also have annotations that the source has lost.
	copied, _ := split(native.Annotations, annotationEntry, copiedKeys(native))
	if r.Annotations == "" && (len(extraAnnotations(source)) > 0 || len(copied) > 0) {
		message += " Annotations that an earlier release stored are copied or removed with the next change, or when you run: " + p.adoptCommand(source)
	}
	return outcome{reason: reasonSynced, message: message}
}

func (p *Projector) notAuthorized(source *appsv1.DaemonSet) outcome {
	return p.needsAdoption(source, reasonNotAuthorized,
		"This DaemonSet was written while projection was off, so its author's permissions were not checked. Review it, then run")
}

// setOutcome sets all of Pinnace's conditions from the result of a sync, and reports whether the Projected condition changed.
func setOutcome(source *appsv1.DaemonSet, o outcome) bool {
	status := &source.Status
	if findCondition(status, conditionProjected) == nil {
		removeCondition(status, conditionReady) // Projected stays the first condition, for scripts that read it by its index
	}
	changed := setCondition(status, conditionProjected, o.reason == reasonSynced, o)
	readiness := o
	if o.reason == reasonSynced {
		readiness = rollout(source)
	}
	setCondition(status, conditionReady, readiness.reason == reasonRolledOut, readiness)
	if o.stalled {
		setCondition(status, conditionStalled, true, o)
	} else {
		removeCondition(status, conditionStalled)
	}
	return changed
}

// setPending withdraws the result for an earlier version of a source. It must be stored by the write that changes the source,
// because kstatus takes an object without an observed generation and without a Ready condition as finished.
func setPending(status *appsv1.DaemonSetStatus) {
	if setCondition(status, conditionReady, false, outcome{reason: reasonPending, message: "Waiting for Pinnace to write the native DaemonSet."}) {
		findCondition(status, conditionReady).LastTransitionTime = metav1.Now() // doctor reads from this how long a change has waited
	}
	removeCondition(status, conditionStalled)
}

func isPending(status *appsv1.DaemonSetStatus) bool {
	ready := findCondition(status, conditionReady)
	return ready != nil && ready.Status == corev1.ConditionFalse && ready.Reason == reasonPending
}

// rollout evaluates the mirrored counters by kstatus's rule for apps/v1, which also waits for the pods of the OnDelete strategy.
func rollout(source *appsv1.DaemonSet) outcome {
	s := source.Status
	switch {
	case s.ObservedGeneration != source.Generation:
		return outcome{reason: reasonRollingOut, message: "Waiting for the cluster's DaemonSet controller."}
	case min(s.CurrentNumberScheduled, s.UpdatedNumberScheduled, s.NumberReady, s.NumberAvailable) < s.DesiredNumberScheduled:
		return outcome{reason: reasonRollingOut, message: fmt.Sprintf("Desired pods: %d, updated: %d, available: %d.",
			s.DesiredNumberScheduled, s.UpdatedNumberScheduled, s.NumberAvailable)}
	default:
		return outcome{reason: reasonRolledOut, message: "All pods are updated and available."}
	}
}

// findCondition returns the condition of a type, or nil.
func findCondition(status *appsv1.DaemonSetStatus, kind appsv1.DaemonSetConditionType) *appsv1.DaemonSetCondition {
	for i := range status.Conditions {
		if status.Conditions[i].Type == kind {
			return &status.Conditions[i]
		}
	}
	return nil
}

func setCondition(status *appsv1.DaemonSetStatus, kind appsv1.DaemonSetConditionType, isTrue bool, o outcome) (changed bool) {
	condition := appsv1.DaemonSetCondition{
		Type: kind, Status: corev1.ConditionFalse, Reason: o.reason, Message: o.message, LastTransitionTime: metav1.Now(),
	}
	if isTrue {
		condition.Status = corev1.ConditionTrue
	}
	existing := findCondition(status, kind)
	if existing == nil {
		status.Conditions = append(status.Conditions, condition)
		return true
	}
	if existing.Status == condition.Status {
		condition.LastTransitionTime = existing.LastTransitionTime
	}
	changed = *existing != condition
	*existing = condition
	return changed
}

func removeCondition(status *appsv1.DaemonSetStatus, kind appsv1.DaemonSetConditionType) {
	status.Conditions = slices.DeleteFunc(status.Conditions, func(c appsv1.DaemonSetCondition) bool { return c.Type == kind })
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

// clearProgress is for a stalled source, of which no pod is known to be up to date.
func clearProgress(source *appsv1.DaemonSet) {
	source.Status.ObservedGeneration = 0 // kstatus reads no condition while an older generation is the observed one
	source.Status.UpdatedNumberScheduled = 0
}
