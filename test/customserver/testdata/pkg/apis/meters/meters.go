// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// +pinnace:group=meters.example.com
// +pinnace:version=v1
package meters

import v1 "github.com/pinnace-io/pinnace/test/toys/pkg/apis/meters/v1"

// +pinnace:resource=usages
// +pinnace:scope=Namespaced
// +pinnace:computed
// +pinnace:listOptions=UsageOptions
// +pinnace:shortName=use
// +pinnace:selectableField=watts
// +pinnace:printColumn=Watts,path=watts
// +pinnace:action=resetmeter,request=Reset,response=Reset
type Usage = v1.Usage

// +pinnace:resource=meters
// +pinnace:scope=Namespaced
// +pinnace:computed
// +pinnace:status
// +pinnace:scale=spec.phases,status=status.phases
type Meter = v1.Meter

// +pinnace:resource=readings
// +pinnace:scope=Namespaced
// +pinnace:computed
type Reading = v1.Reading
