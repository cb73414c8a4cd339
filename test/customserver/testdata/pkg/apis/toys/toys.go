// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// +pinnace:group=toys.example.com
// +pinnace:version=v1
// +pinnace:spokeVersion=v1alpha1
// +pinnace:storageVersion=v1
package toys

import v1 "github.com/pinnace-io/pinnace/test/toys/pkg/apis/toys/v1"

// +pinnace:resource=robots
// +pinnace:scope=Namespaced
// +pinnace:action=restart,request=RestartRequest,response=RestartResult
// +pinnace:action=repaint,request=RepaintRequest,response=Robot,dryRun=true
// +pinnace:stream=console,options=ConsoleOptions
// +pinnace:stream=log,options=ConsoleOptions
// +pinnace:stream=proxy,options=ProxyOptions,methods=GET;HEAD;POST;PUT;PATCH;DELETE,subpath=path
// +pinnace:stream=files,options=ProxyOptions,methods=GET;PUT,subpath=path
type Robot = v1.Robot
