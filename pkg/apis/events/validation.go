// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package events

import (
	"reflect"
	"time"

	corev1 "k8s.io/api/core/v1"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/pkg/apis/core"
	"github.com/pinnace-io/pinnace/pkg/apis/objectmeta"
)

// The rules in this file match the strict validation in pkg/apis/core/validation/events.go of k8s.io/kubernetes.
// Errors use the field names of core/v1.

// reportingController is this group's name for the core/v1 field reportingComponent.
const reportingController = "reportingController"

// These types mirror kube-apiserver's internal types, which have no JSON tags, so that error messages print the same
// JSON.
type (
	objectReference struct {
		Kind            string
		Namespace       string
		Name            string
		UID             types.UID
		APIVersion      string
		ResourceVersion string
		FieldPath       string
	}
	eventSource struct {
		Component string
		Host      string
	}
)

// ValidateEvent validates an Event that is created through events.k8s.io.
func ValidateEvent(event *corev1.Event) field.ErrorList {
	errs := core.ValidateEvent(event, reportingController)
	errs = append(errs, objectmeta.Validate(&event.ObjectMeta, true, apivalidation.NameIsDNSSubdomain, field.NewPath("metadata"))...)
	errs = append(errs, validateSeries(event.Series)...)
	if !core.IsSet(event.EventTime.Time) {
		errs = append(errs, field.Required(field.NewPath("eventTime"), ""))
	}
	if event.Type != corev1.EventTypeNormal && event.Type != corev1.EventTypeWarning {
		errs = append(errs, field.Invalid(field.NewPath("type"), "", "has invalid value: "+event.Type))
	}
	for _, old := range []struct {
		name string
		set  bool
	}{
		{"firstTimestamp", core.IsSet(event.FirstTimestamp.Time)},
		{"lastTimestamp", core.IsSet(event.LastTimestamp.Time)},
		{"count", event.Count != 0},
		{"source", event.Source != corev1.EventSource{}},
	} {
		if old.set {
			errs = append(errs, field.Invalid(field.NewPath(old.name), "", "needs to be unset"))
		}
	}
	return errs
}

// ValidateEventUpdate validates an update through events.k8s.io, which can change only the series and metadata.
func ValidateEventUpdate(event, old *corev1.Event) field.ErrorList {
	errs := core.ValidateEvent(event, reportingController)
	errs = append(errs, objectmeta.ValidateUpdate(&event.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata"))...)
	if !reflect.DeepEqual(event.Series, old.Series) {
		errs = append(errs, validateSeries(event.Series)...)
	}
	immutable := func(name string, value, oldValue any) {
		errs = append(errs, apivalidation.ValidateImmutableField(value, oldValue, field.NewPath(name))...)
	}
	immutable("involvedObject", objectReference(event.InvolvedObject), objectReference(old.InvolvedObject))
	immutable("reason", event.Reason, old.Reason)
	immutable("message", event.Message, old.Message)
	immutable("source", eventSource(event.Source), eventSource(old.Source))
	immutable("firstTimestamp", event.FirstTimestamp, old.FirstTimestamp)
	immutable("lastTimestamp", event.LastTimestamp, old.LastTimestamp)
	immutable("count", event.Count, old.Count)
	immutable("reason", event.Reason, old.Reason) // checked a second time on purpose, because upstream reports this error twice
	immutable("type", event.Type, old.Type)
	// Compare microseconds, because protobuf clients can send nanoseconds that are not preserved
	// (kubernetes/kubernetes#111928).
	if event.EventTime.Truncate(time.Microsecond).UTC() != old.EventTime.Truncate(time.Microsecond).UTC() {
		immutable("eventTime", event.EventTime, old.EventTime)
	}
	immutable("action", event.Action, old.Action)
	immutable("related", (*objectReference)(event.Related), (*objectReference)(old.Related))
	immutable("reportingController", event.ReportingController, old.ReportingController)
	immutable("reportingInstance", event.ReportingInstance, old.ReportingInstance)
	return errs
}

func validateSeries(series *corev1.EventSeries) field.ErrorList {
	var errs field.ErrorList
	if series != nil && series.Count < 2 {
		errs = append(errs, field.Invalid(field.NewPath("series.count"), "", "should be at least 2"))
	}
	if series != nil && !core.IsSet(series.LastObservedTime.Time) {
		errs = append(errs, field.Required(field.NewPath("series.lastObservedTime"), ""))
	}
	return errs
}
