// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package events_test

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	internalcore "k8s.io/kubernetes/pkg/apis/core"
	upstreamv1 "k8s.io/kubernetes/pkg/apis/core/v1"
	upstream "k8s.io/kubernetes/pkg/apis/core/validation"
	_ "k8s.io/kubernetes/pkg/apis/events/install" // registers upstream's types

	"github.com/pinnace-io/pinnace/internal/standalone/apis/core"
	"github.com/pinnace-io/pinnace/internal/standalone/apis/events"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func internal(t *testing.T, event *corev1.Event) *internalcore.Event {
	t.Helper()
	if event == nil {
		return nil
	}
	out := &internalcore.Event{}
	require.NoError(t, upstreamv1.Convert_v1_Event_To_core_Event(event.DeepCopy(), out, nil))
	return out
}

type rendered struct {
	Text, Origin   string
	Covered, Alpha bool
}

func render(errs field.ErrorList) []rendered {
	var out []rendered
	for _, err := range errs {
		out = append(out, rendered{err.Error(), err.Origin, err.CoveredByDeclarative, err.IsAlpha()})
	}
	return out
}

func pick[T any](source *rand.Rand, values ...T) T { return values[source.IntN(len(values))] }

// mutate sets random fields of an Event to valid, invalid or boundary values.
func mutate(source *rand.Rand, event *corev1.Event) {
	namespaces := []string{"", "default", "kube-system", "other", "Odd_"}
	words := []string{"", "word", strings.Repeat("w", 128), strings.Repeat("w", 129), "example.com/word", "a b"}
	moment, later := time.Unix(1700000000, 1000), time.Unix(1700000000, 1500) // both are in the same microsecond
	sent := time.Time{}.Local()                                               // a decoded 0001-01-01T00:00:00Z
	reference := func() corev1.ObjectReference {
		return corev1.ObjectReference{Kind: pick(source, "", "Pod"), Namespace: pick(source, namespaces...), Name: pick(source, "", "n"), UID: pick[types.UID](source, "", "u")}
	}
	changes := []func(){
		func() { event.Namespace = pick(source, namespaces...) },
		func() { event.Name = pick(source, "", "n", "N", "n.1") },
		func() { event.Labels = pick(source, nil, map[string]string{"a": "b"}, map[string]string{"a b": "c"}) },
		func() { event.Finalizers = pick(source, nil, []string{"odd"}, []string{"example.com/f"}) },
		func() { event.InvolvedObject = reference() },
		func() { event.InvolvedObject.Namespace = event.Namespace },
		func() { event.Reason = pick(source, words...) },
		func() { event.Message = pick(source, "", "m", strings.Repeat("m", 1024), strings.Repeat("m", 1025)) },
		func() {
			event.Source = pick(source, corev1.EventSource{}, corev1.EventSource{Component: "c"}, corev1.EventSource{Host: "h"})
		},
		func() {
			event.FirstTimestamp = pick(source, metav1.Time{}, metav1.NewTime(sent), metav1.NewTime(moment))
		},
		func() {
			event.LastTimestamp = pick(source, metav1.Time{}, metav1.NewTime(sent), metav1.NewTime(moment))
		},
		func() { event.Count = pick[int32](source, 0, 1, -1) },
		func() { event.Type = pick(source, "", "Normal", "Warning", "Odd") },
		func() {
			event.EventTime = pick(source, metav1.MicroTime{}, metav1.NewMicroTime(sent), metav1.NewMicroTime(moment), metav1.NewMicroTime(later), metav1.NewMicroTime(later.Add(time.Second)))
		},
		func() {
			event.Series = pick(source, nil, &corev1.EventSeries{}, &corev1.EventSeries{Count: 2},
				&corev1.EventSeries{Count: 2, LastObservedTime: metav1.NewMicroTime(sent)}, &corev1.EventSeries{Count: 2, LastObservedTime: metav1.NewMicroTime(moment)})
		},
		func() { event.Action = pick(source, words...) },
		func() { related := reference(); event.Related = pick(source, nil, &related) },
		func() { event.ReportingController = pick(source, words...) },
		func() { event.ReportingInstance = pick(source, words...) },
	}
	for range source.IntN(len(changes)) {
		changes[source.IntN(len(changes))]()
	}
}

func valid() *corev1.Event {
	return &corev1.Event{
		Name: "n", Namespace: "default", ResourceVersion: "1",
		InvolvedObject:      corev1.ObjectReference{Kind: "Pod", Namespace: "default", Name: "n"},
		Reason:              "r",
		Type:                corev1.EventTypeNormal,
		EventTime:           metav1.NewMicroTime(time.Unix(1700000000, 0)),
		Action:              "a",
		ReportingController: "example.com/c",
		ReportingInstance:   "i",
	}
}

func TestValidationMatchesUpstream(t *testing.T) {
	t.Parallel()
	require.Long(t)
	source := rand.New(rand.NewPCG(1, 1))
	validCases, invalidCases := 0, 0
	for i := range 20000 {
		old := valid()
		if i%2 == 0 {
			mutate(source, old)
		}
		event := old.DeepCopy()
		mutate(source, event)
		for name, c := range map[string]struct{ want, got field.ErrorList }{
			"core, created": {upstream.ValidateEventCreate(internal(t, event), corev1.SchemeGroupVersion), core.ValidateEvent(event, "reportingComponent")},
			"core, changed": {
				upstream.ValidateEventUpdate(internal(t, event), internal(t, old), corev1.SchemeGroupVersion), core.ValidateEvent(event, "reportingComponent"),
			},
			"events.k8s.io, created": {upstream.ValidateEventCreate(internal(t, event), eventsv1.SchemeGroupVersion), events.ValidateEvent(event)},
			"events.k8s.io, changed": {
				upstream.ValidateEventUpdate(internal(t, event), internal(t, old), eventsv1.SchemeGroupVersion), events.ValidateEventUpdate(event, old),
			},
		} {
			if diff := cmp.Diff(render(c.want), render(c.got)); diff != "" {
				t.Fatalf("%s: errors differ for object %+v and old object %+v (-upstream +got):\n%s", name, event, old, diff)
			}
			if len(c.got) == 0 {
				validCases++
			} else {
				invalidCases++
			}
		}
	}
	if min(validCases, invalidCases) < 1000 {
		t.Errorf("%d valid and %d invalid cases, want at least 1000 of each", validCases, invalidCases)
	}
}

func TestDeclarativeValidationMatchesUpstream(t *testing.T) {
	t.Parallel()
	scheme := runtime.NewScheme()
	require.NoError(t, events.Install(scheme, eventsv1.SchemeGroupVersion))
	bad := &eventsv1.Event{Name: "n", Labels: map[string]string{"a b": "c"}}
	good := &eventsv1.Event{Name: "n"}
	for name, check := range map[string]func(*runtime.Scheme) field.ErrorList{
		"created":            func(s *runtime.Scheme) field.ErrorList { return s.Validate(t.Context(), nil, bad) },
		"updated to invalid": func(s *runtime.Scheme) field.ErrorList { return s.ValidateUpdate(t.Context(), nil, bad, good) },
		"unchanged invalid": func(s *runtime.Scheme) field.ErrorList {
			return s.ValidateUpdate(t.Context(), nil, bad, bad.DeepCopy())
		},
		"unknown subresource": func(s *runtime.Scheme) field.ErrorList { return s.Validate(t.Context(), nil, good, "status") },
		"valid":               func(s *runtime.Scheme) field.ErrorList { return s.Validate(t.Context(), nil, good) },
	} {
		if diff := cmp.Diff(render(check(legacyscheme.Scheme)), render(check(scheme))); diff != "" {
			t.Errorf("%s (-upstream +got):\n%s", name, diff)
		}
	}
}
