// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package core

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/internal/kube/storagetraits"
)

// Namespace is a scope for object names. Deletion has two phases, which the hooks in the markers below implement. First, a
// delete request marks the namespace as terminating. Then the namespace controller deletes its objects and removes the last
// spec finalizer through /finalize. That update deletes the namespace. The deletecollection verb is not served, because it
// would bypass the hooks.
//
// As in kube-apiserver, "name" is an internal alias for the field selector metadata.name, and /finalize supports neither GET
// nor table output.
//
// +pinnace:resource=namespaces
// +pinnace:scope=Cluster
// +pinnace:shortName=ns
// +pinnace:verbs=create,delete,get,list,patch,update,watch
// +pinnace:resetFields=status
// +pinnace:selectableField=status.phase
// +pinnace:selectableField=name=metadata.name
// +pinnace:columns
// +pinnace:hook=Delete
// +pinnace:hook=ReturnDeletedObject
// +pinnace:hook=ShouldDeleteDuringUpdate
// +pinnace:subresource=status,resetFields=spec
// +pinnace:subresource=finalize,resetFields=status,get=false,table=false
type Namespace = corev1.Namespace

var _ = storagetraits.Declare[*Namespace](storagetraits.Traits{Essential: storagetraits.ByServer})

// Event reports something that happened to an object. It expires after --event-ttl, one hour by default. The
// events.k8s.io group serves the same objects with different field names.
//
// +pinnace:resource=events
// +pinnace:scope=Namespaced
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
// +pinnace:columns
type Event = corev1.Event

// ConfigMap holds configuration data.
//
// +pinnace:resource=configmaps
// +pinnace:scope=Namespaced
// +pinnace:shortName=cm
// +pinnace:columns
type ConfigMap = corev1.ConfigMap

// Secret holds confidential data, such as a private key or a Helm release.
//
// +pinnace:resource=secrets
// +pinnace:scope=Namespaced
// +pinnace:selectableField=type=Type()
// +pinnace:normalize=NormalizeSecret
// +pinnace:columns
type Secret = corev1.Secret

// ServiceAccount names an identity for workloads. The server issues no tokens for it.
//
// +pinnace:resource=serviceaccounts
// +pinnace:scope=Namespaced
// +pinnace:shortName=sa
// +pinnace:columns
// +pinnace:hook=ReturnDeletedObject
type ServiceAccount = corev1.ServiceAccount
