// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package core

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

const (
	// maxEventField is the maximum length in bytes of an Event's machine-readable fields, such as reason. maxEventMessage is the
	// maximum length in bytes of its message.
	maxEventField   = 128
	maxEventMessage = 1024
)

// ValidateEvent applies the rules that the core and events.k8s.io groups share, on create and update. controllerField is the name
// that the request's API group uses for the reporting controller field. For a legacy Event without eventTime, only the namespace
// is checked.
//
// It matches legacyValidateEvent in pkg/apis/core/validation/events.go of k8s.io/kubernetes.
func ValidateEvent(event *corev1.Event, controllerField string) field.ErrorList {
	involved := event.InvolvedObject.Namespace
	matches := involved == event.Namespace
	if !IsSet(event.EventTime.Time) {
		// Legacy clients put Events about cluster-scoped objects in the default namespace.
		matches = matches || involved == "" && event.Namespace == metav1.NamespaceDefault
		return mismatch(involved, matches)
	}

	matches = involved != "" || event.Namespace == metav1.NamespaceDefault || event.Namespace == metav1.NamespaceSystem
	errs := mismatch(involved, matches)
	path := field.NewPath(controllerField)
	if event.ReportingController == "" {
		errs = append(errs, field.Required(path, ""))
	}
	for _, message := range validation.IsQualifiedName(event.ReportingController) {
		errs = append(errs, field.Invalid(path, event.ReportingController, message).WithOrigin("format=qualified-name"))
	}
	for _, word := range []struct{ name, value string }{
		{"reportingInstance", event.ReportingInstance}, {"action", event.Action}, {"reason", event.Reason},
	} {
		if word.value == "" {
			errs = append(errs, field.Required(field.NewPath(word.name), ""))
		}
		errs = append(errs, limit(word.name, word.value, maxEventField)...)
	}
	return append(errs, limit("message", event.Message, maxEventMessage)...)
}

// IsSet reports whether the client sent a timestamp. Unlike !IsZero(), it is also true for an explicit 0001-01-01T00:00:00Z.
// Decoding sets the location of that time, so it differs from time.Time{}.
func IsSet(moment time.Time) bool { return moment != time.Time{} }

func mismatch(involved string, matches bool) field.ErrorList {
	if matches {
		return nil
	}
	return field.ErrorList{field.Invalid(field.NewPath("involvedObject", "namespace"), involved, "does not match event.namespace")}
}

func limit(name, value string, length int) field.ErrorList {
	if len(value) <= length {
		return nil
	}
	return field.ErrorList{field.Invalid(field.NewPath(name), "", fmt.Sprintf("can have at most %d characters", length))}
}
