// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package fleet

import fleetv1 "example.com/fleet/pkg/apis/fleet/v1"

// Ship needs no hand-written strategy: these markers and the tags on its fields define its behavior.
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
type Ship = fleetv1.Ship
