// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package events

import (
	corev1 "k8s.io/api/core/v1"
)

// Event is the events.k8s.io Event. It is an alias of the core/v1 type, because both groups store Events in that form.
//
// +pinnace:resource=events
// +pinnace:scope=Namespaced
// +pinnace:clientType=k8s.io/api/events/v1
// +pinnace:decodedVersion=v1beta1
// +pinnace:shortName=ev
// +pinnace:transient
// +pinnace:garbageCollection=Unsupported
// +pinnace:selectableField=involvedObject.kind
// +pinnace:selectableField=involvedObject.namespace
// +pinnace:selectableField=involvedObject.name
// +pinnace:selectableField=involvedObject.uid
// +pinnace:selectableField=involvedObject.apiVersion
// +pinnace:selectableField=involvedObject.resourceVersion
// +pinnace:selectableField=involvedObject.fieldPath
// +pinnace:selectableField=reason
// +pinnace:selectableField=reportingComponent
// +pinnace:selectableField=source=Source()
// +pinnace:selectableField=type
// +pinnace:fieldLabel=EventLabel
// +pinnace:columns
type Event = corev1.Event
