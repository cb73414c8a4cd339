// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package events

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/conversion"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// RegisterConversions registers the conversions between events.k8s.io and core/v1, for Events and their lists.
func RegisterConversions(scheme *runtime.Scheme, _ schema.GroupVersion) error {
	for _, c := range []struct {
		from, to any
		convert  conversion.ConversionFunc
	}{
		{(*eventsv1.Event)(nil), (*corev1.Event)(nil), func(in, out any, _ conversion.Scope) error {
			toHub(in.(*eventsv1.Event), out.(*corev1.Event))
			return nil
		}},
		{(*corev1.Event)(nil), (*eventsv1.Event)(nil), func(in, out any, _ conversion.Scope) error {
			fromHub(in.(*corev1.Event), out.(*eventsv1.Event))
			return nil
		}},
		{(*eventsv1.EventList)(nil), (*corev1.EventList)(nil), func(in, out any, _ conversion.Scope) error {
			from, to := in.(*eventsv1.EventList), out.(*corev1.EventList)
			to.ListMeta, to.Items = from.ListMeta, convertAll(from.Items, toHub)
			return nil
		}},
		{(*corev1.EventList)(nil), (*eventsv1.EventList)(nil), func(in, out any, _ conversion.Scope) error {
			from, to := in.(*corev1.EventList), out.(*eventsv1.EventList)
			to.ListMeta, to.Items = from.ListMeta, convertAll(from.Items, fromHub)
			return nil
		}},
	} {
		if err := scheme.AddConversionFunc(c.from, c.to, c.convert); err != nil {
			return err
		}
	}
	return nil
}

// toHub converts an events.k8s.io Event to core/v1. The result shares memory with the input. It matches
// pkg/apis/events/v1/conversion.go in k8s.io/kubernetes.
func toHub(client *eventsv1.Event, event *corev1.Event) {
	event.ObjectMeta = client.ObjectMeta
	event.InvolvedObject = client.Regarding
	event.Reason = client.Reason
	event.Message = client.Note
	event.Source = client.DeprecatedSource
	event.FirstTimestamp = client.DeprecatedFirstTimestamp
	event.LastTimestamp = client.DeprecatedLastTimestamp
	event.Count = client.DeprecatedCount
	event.Type = client.Type
	event.EventTime = client.EventTime
	event.Series = (*corev1.EventSeries)(client.Series)
	event.Action = client.Action
	event.Related = client.Related
	event.ReportingController = client.ReportingController
	event.ReportingInstance = client.ReportingInstance
}

// fromHub is the inverse of toHub.
func fromHub(event *corev1.Event, client *eventsv1.Event) {
	client.ObjectMeta = event.ObjectMeta
	client.Regarding = event.InvolvedObject
	client.Reason = event.Reason
	client.Note = event.Message
	client.DeprecatedSource = event.Source
	client.DeprecatedFirstTimestamp = event.FirstTimestamp
	client.DeprecatedLastTimestamp = event.LastTimestamp
	client.DeprecatedCount = event.Count
	client.Type = event.Type
	client.EventTime = event.EventTime
	client.Series = (*eventsv1.EventSeries)(event.Series)
	client.Action = event.Action
	client.Related = event.Related
	client.ReportingController = event.ReportingController
	client.ReportingInstance = event.ReportingInstance
}

// convertAll converts each item. It preserves the difference between nil and empty lists, which is visible to clients.
func convertAll[From, To any](items []From, convert func(*From, *To)) []To {
	if items == nil {
		return nil
	}
	out := make([]To, len(items))
	for i := range items {
		convert(&items[i], &out[i])
	}
	return out
}

// EventLabel converts an events.k8s.io field selector to the field names of the stored core/v1 Event. Selecting by the "source"
// field is not supported. EventLabel matches AddFieldLabelConversionsForEvent in pkg/apis/events/v1 of k8s.io/kubernetes.
func EventLabel(label, value string) (string, string, error) {
	switch label {
	case "reason", "type", "metadata.namespace", "metadata.name":
		return label, value, nil
	case "reportingController":
		return "reportingComponent", value, nil
	case "regarding.kind", "regarding.namespace", "regarding.name", "regarding.uid", "regarding.apiVersion", "regarding.resourceVersion", "regarding.fieldPath":
		return "involvedObject" + label[len("regarding"):], value, nil
	}
	return "", "", fmt.Errorf("field label not supported: %s", label)
}
