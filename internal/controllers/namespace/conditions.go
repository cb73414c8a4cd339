// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package namespace

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"
)

// updateStatus sets a terminating namespace's phase and deletion conditions, and reports whether the status changed.
func (r *deletionResult) updateStatus(status *corev1.NamespaceStatus) (changed bool) {
	if status.Phase != corev1.NamespaceTerminating {
		status.Phase, changed = corev1.NamespaceTerminating, true
	}
	for _, now := range r.conditions() {
		now.LastTransitionTime = metav1.Now()
		i := slices.IndexFunc(status.Conditions, func(c corev1.NamespaceCondition) bool { return c.Type == now.Type })
		if i < 0 {
			status.Conditions, changed = append(status.Conditions, now), true
			continue
		}
		before := &status.Conditions[i]
		if before.Status == now.Status {
			now.LastTransitionTime = before.LastTransitionTime
		}
		if *before != now {
			*before, changed = now, true
		}
	}
	return changed
}

// conditions returns the namespace deletion conditions, with upstream's reasons and messages. The status True indicates a
// problem.
func (r *deletionResult) conditions() []corev1.NamespaceCondition {
	condition := func(kind corev1.NamespaceConditionType, problem, bad, good, message string) corev1.NamespaceCondition {
		if problem != "" {
			return corev1.NamespaceCondition{Type: kind, Status: corev1.ConditionTrue, Reason: bad, Message: problem}
		}
		return corev1.NamespaceCondition{Type: kind, Status: corev1.ConditionFalse, Reason: good, Message: message}
	}
	return []corev1.NamespaceCondition{
		condition(corev1.NamespaceDeletionDiscoveryFailure, discoveryProblem(r.discoveryErr),
			"DiscoveryFailed", "ResourcesDiscovered", "All resources successfully discovered"),
		condition(corev1.NamespaceDeletionGVParsingFailure, text(r.parseErr),
			"GroupVersionParsingFailed", "ParsedGroupVersions", "All legacy kube types successfully parsed"),
		condition(corev1.NamespaceDeletionContentFailure, deletionProblem(r.deleteErrs),
			"ContentDeletionFailed", "ContentDeleted", "All content successfully deleted, may be waiting on finalization"),
		condition(corev1.NamespaceContentRemaining, formatCounts("Some resources are remaining: ", "%s has %d resource instances", r.objects),
			"SomeResourcesRemain", "ContentRemoved", "All content successfully removed"),
		condition(corev1.NamespaceFinalizersRemaining, formatCounts("Some content in the namespace has finalizers remaining: ", "%s in %d resource instances", r.finalizers),
			"SomeFinalizersRemain", "ContentHasNoFinalizers", "All content-preserving finalizers finished"),
	}
}

func discoveryProblem(err error) string {
	if failed, ok := errors.AsType[*discovery.ErrGroupDiscoveryFailed](err); ok {
		return fmt.Sprintf("Discovery failed for some groups, %d failing: %v", len(failed.Groups), err)
	}
	return text(err)
}

func deletionProblem(errs []error) string {
	if len(errs) == 0 {
		return ""
	}
	messages := make([]string, 0, len(errs))
	for _, err := range errs {
		messages = append(messages, err.Error())
	}
	slices.Sort(messages)
	return fmt.Sprintf("Failed to delete all resource types, %d remaining: %s", len(errs), strings.Join(messages, ", "))
}

func formatCounts(title, format string, counts map[string]int) string {
	if len(counts) == 0 {
		return ""
	}
	entries := make([]string, 0, len(counts))
	for name, count := range counts {
		entries = append(entries, fmt.Sprintf(format, name, count))
	}
	slices.Sort(entries)
	return title + strings.Join(entries, ", ")
}

func text(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
