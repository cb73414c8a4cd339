// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

func TestGenerationComparesJSON(t *testing.T) {
	revision := func(data string) *appsv1.ControllerRevision {
		return &appsv1.ControllerRevision{Generation: 4, Data: runtime.RawExtension{Raw: []byte(data)}}
	}
	s := strategy.WithGeneration(strategy.Default[*appsv1.ControllerRevision]{})
	for data, want := range map[string]int64{`{"b":2, "a":1}`: 4, `{"a":1,"b":3}`: 5} {
		obj := revision(data)
		s.PrepareForUpdate(t.Context(), obj, revision(`{"a":1,"b":2}`))
		if obj.Generation != want {
			t.Errorf("%s: got generation %d, want %d", data, obj.Generation, want)
		}
	}
}

func TestStatusSplit(t *testing.T) {
	pod := func(generation int64, finalizer, spec, status string) *corev1.Pod {
		return &corev1.Pod{
			Generation: generation, Finalizers: []string{finalizer},
			Spec:   corev1.PodSpec{NodeName: spec},
			Status: corev1.PodStatus{Message: status},
		}
	}
	old, sent := pod(7, "old", "old", "old"), pod(7, "new", "new", "new")
	got := []*corev1.Pod{sent.DeepCopy(), sent.DeepCopy(), sent.DeepCopy()}
	main := strategy.WithGeneration(strategy.WithoutStatus(strategy.Default[*corev1.Pod]{}))
	main.PrepareForCreate(t.Context(), got[0])
	main.PrepareForUpdate(t.Context(), got[1], old)
	strategy.OnlyStatus(strategy.Default[*corev1.Pod]{}).PrepareForUpdate(t.Context(), got[2], old)
	if diff := cmp.Diff([]*corev1.Pod{pod(1, "new", "new", ""), pod(8, "new", "new", "old"), pod(7, "old", "old", "new")}, got); diff != "" {
		t.Errorf("create, update and status update (-want +got):\n%s", diff)
	}
}

func TestConditionsAreValidatedWhenTheyChange(t *testing.T) {
	s := strategy.WithConditions(strategy.Default[*corev1.Service]{}, func(obj *corev1.Service) []metav1.Condition { return obj.Status.Conditions })
	invalid := &corev1.Service{Status: corev1.ServiceStatus{Conditions: []metav1.Condition{{Type: "Ready", Status: "True", LastTransitionTime: metav1.Unix(1, 0)}}}}
	if errs := s.ValidateUpdate(t.Context(), invalid, &corev1.Service{}); len(errs) != 1 || errs[0].Field != "status.conditions[0].reason" {
		t.Errorf("got %v, want an error for the missing reason", errs)
	}
	if errs := s.ValidateUpdate(t.Context(), invalid, invalid); len(errs) > 0 {
		t.Errorf("got %v, want no errors for unchanged conditions", errs)
	}
}
