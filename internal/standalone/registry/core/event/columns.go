// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package event

import (
	"cmp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

// Columns prints Events with kube-apiserver's columns.
type Columns struct {
	clock clock.PassiveClock
}

var _ table.Columns[*corev1.Event] = Columns{}

// NewColumns returns columns that compute ages from the given clock.
func NewColumns(clock clock.PassiveClock) Columns {
	return Columns{clock: clock}
}

// Definitions implements table.Columns.
func (Columns) Definitions() []metav1.TableColumnDefinition {
	doc := corev1.Event{}.SwaggerDoc()
	return []metav1.TableColumnDefinition{
		{Name: "Last Seen", Type: "string", Description: doc["lastTimestamp"]},
		{Name: "Type", Type: "string", Description: doc["type"]},
		{Name: "Reason", Type: "string", Description: doc["reason"]},
		{Name: "Object", Type: "string", Description: doc["involvedObject"]},
		{Name: "Subobject", Type: "string", Priority: 1, Description: corev1.ObjectReference{}.SwaggerDoc()["fieldPath"]},
		{Name: "Source", Type: "string", Priority: 1, Description: doc["source"]},
		{Name: "Message", Type: "string", Description: doc["message"]},
		{Name: "First Seen", Type: "string", Priority: 1, Description: doc["firstTimestamp"]},
		{Name: "Count", Type: "string", Priority: 1, Description: doc["count"]},
		{Name: "Name", Type: "string", Priority: 1, Format: "name", Description: metav1.ObjectMeta{}.SwaggerDoc()["name"]},
	}
}

// Cells implements table.Columns. Older clients set an Event's "count" and "lastTimestamp" fields. Newer clients set "series"
// instead.
func (c Columns) Cells(event *corev1.Event) []any {
	first := firstSet(event.FirstTimestamp.Time, event.EventTime.Time)
	last, count := firstSet(event.LastTimestamp.Time, first), event.Count
	if series := event.Series; series != nil {
		last, count = series.LastObservedTime.Time, series.Count
	} else if count == 0 {
		count = 1
	}
	object := strings.ToLower(event.InvolvedObject.Kind)
	if name := event.InvolvedObject.Name; name != "" {
		object += "/" + name
	}
	return []any{
		c.age(last), event.Type, event.Reason, object, event.InvolvedObject.FieldPath, source(event),
		strings.TrimSpace(event.Message), c.age(first), int64(count), event.Name,
	}
}

func (c Columns) age(moment time.Time) string { return table.Age(c.clock, metav1.NewTime(moment)) }

func source(event *corev1.Event) string {
	component := Source(event)
	if host := cmp.Or(event.Source.Host, event.ReportingInstance); host != "" {
		return component + ", " + host
	}
	return component
}

func firstSet(moments ...time.Time) time.Time {
	for _, moment := range moments {
		if !moment.IsZero() {
			return moment
		}
	}
	return time.Time{}
}
