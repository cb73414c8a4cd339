// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// +pinnace:group=meters.example.com
// +pinnace:version=v1
package meters

import v1 "github.com/pinnace-io/pinnace/test/toys/pkg/apis/meters/v1"

// +pinnace:resource=usages
// +pinnace:scope=Namespaced
// +pinnace:computed
// +pinnace:shortName=use
// +pinnace:selectableField=watts
// +pinnace:printColumn=Watts,path=watts
// +pinnace:action=resetmeter,request=Reset,response=Reset
type Usage = v1.Usage
