// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package fleet

import fleetv1 "example.com/fleet/pkg/apis/fleet/v1"

// Ship needs no hand-written strategy: these markers and the tags on its fields define its behavior. Its action, stream
// and view are in pkg/registry/fleet/ship.
//
// +pinnace:resource=ships
// +pinnace:scope=Namespaced
// +pinnace:generation
// +pinnace:status
// +pinnace:scale=spec.crew,status=status.crew
// +pinnace:printColumn=Port,path=spec.port
// +pinnace:printColumn=Crew,path=spec.crew
// +pinnace:printColumn=Ready,path=status.conditions[type=Ready].status
// +pinnace:printColumn=Position,path=status.position,priority=1
// +pinnace:action=dock,request=DockRequest,response=DockResult
// +pinnace:stream=log,options=LogOptions
type Ship = fleetv1.Ship

// Port is computed for each request by pkg/registry/fleet/port.
//
// +pinnace:resource=ports
// +pinnace:scope=Cluster
// +pinnace:computed
// +pinnace:printColumn=Open,path=open
// +pinnace:selectableField=open
type Port = fleetv1.Port
