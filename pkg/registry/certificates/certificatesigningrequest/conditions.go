// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest

import (
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
)

// keepConditions undoes changes to the conditions of one type, by copying them from oldConditions to newConditions in order. It
// does nothing if the two slices have different numbers of conditions of that type.
func keepConditions(newConditions, oldConditions []certificatesv1.CertificateSigningRequestCondition, conditionType certificatesv1.RequestConditionType) {
	places, stored := indices(newConditions, conditionType), indices(oldConditions, conditionType)
	if len(places) != len(stored) {
		return
	}
	for i, place := range places {
		newConditions[place] = oldConditions[stored[i]]
	}
}

func indices(conditions []certificatesv1.CertificateSigningRequestCondition, conditionType certificatesv1.RequestConditionType) []int {
	var found []int
	for i := range conditions {
		if conditions[i].Type == conditionType {
			found = append(found, i)
		}
	}
	return found
}

// fillConditionTimes sets missing timestamps to the current time. If a stored condition has the same type and status,
// its lastTransitionTime is reused.
func fillConditionTimes(clk clock.PassiveClock, newConditions, oldConditions []certificatesv1.CertificateSigningRequestCondition) {
	now := metav1.NewTime(clk.Now())
	transitions := transitionTimes(oldConditions)
	for i := range newConditions {
		condition := &newConditions[i]
		if condition.LastUpdateTime.IsZero() {
			condition.LastUpdateTime = now
		}
		if condition.LastTransitionTime.IsZero() {
			condition.LastTransitionTime = now
			if stored, ok := transitions[stateOf(condition)]; ok {
				condition.LastTransitionTime = stored
			}
		}
	}
}

type typeAndStatus struct {
	conditionType certificatesv1.RequestConditionType
	status        corev1.ConditionStatus
}

func stateOf(condition *certificatesv1.CertificateSigningRequestCondition) typeAndStatus {
	return typeAndStatus{conditionType: condition.Type, status: condition.Status}
}

// transitionTimes returns the first non-zero lastTransitionTime for each combination of condition type and status.
func transitionTimes(conditions []certificatesv1.CertificateSigningRequestCondition) map[typeAndStatus]metav1.Time {
	times := make(map[typeAndStatus]metav1.Time, len(conditions))
	for i := range conditions {
		condition := &conditions[i]
		if _, known := times[stateOf(condition)]; !known && !condition.LastTransitionTime.IsZero() {
			times[stateOf(condition)] = condition.LastTransitionTime
		}
	}
	return times
}
