// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apps

import (
	appsv1 "k8s.io/api/apps/v1"
)

// DaemonSet runs one pod on every eligible node. Clients write the spec, and a controller writes /status. By default,
// deleting it also deletes its pods and revisions.
//
// +pinnace:resource=daemonsets
// +pinnace:scope=Namespaced
// +pinnace:shortName=ds
// +pinnace:category=all
// +pinnace:resetFields=status
// +pinnace:garbageCollection=DeleteDependents
// +pinnace:normalize=NormalizeDaemonSet
// +pinnace:new=NewDaemonSet
// +pinnace:metadataView=WithoutTemplateGeneration
// +pinnace:decodedVersion=v1beta2
// +pinnace:columns
// +pinnace:subresource=status,resetFields=spec
type DaemonSet = appsv1.DaemonSet

// ControllerRevision is a snapshot of a DaemonSet's template that a rollout can be rolled back to. Its data is
// immutable, but its revision number can change.
//
// +pinnace:resource=controllerrevisions
// +pinnace:scope=Namespaced
// +pinnace:decodedVersion=v1beta1
// +pinnace:decodedVersion=v1beta2
// +pinnace:columns
type ControllerRevision = appsv1.ControllerRevision
