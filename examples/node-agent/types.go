// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
)

// NodeAgent runs an image on every node. Its schema is in config/crd/bases.
type NodeAgent struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitzero"`

	Spec   NodeAgentSpec   `json:"spec"`
	Status NodeAgentStatus `json:"status,omitzero"`
}

// NodeAgentSpec is the desired state of a NodeAgent.
type NodeAgentSpec struct {
	Image          string `json:"image"`
	Namespace      string `json:"namespace,omitempty"`
	MaxUnavailable int32  `json:"maxUnavailable,omitempty"`
}

// NodeAgentStatus is the observed state of a NodeAgent.
type NodeAgentStatus struct {
	// Certificate is Pending, Issued, Denied or Failed.
	Certificate string `json:"certificate,omitempty"`
}

// NodeAgentList is a list of NodeAgents.
type NodeAgentList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`

	Items []NodeAgent `json:"items"`
}

// DeepCopyObject implements runtime.Object. Spec and Status hold no pointers, so assignment copies them.
func (a *NodeAgent) DeepCopyObject() runtime.Object {
	out := *a
	a.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	return &out
}

// DeepCopyObject implements runtime.Object.
func (l *NodeAgentList) DeepCopyObject() runtime.Object {
	out := &NodeAgentList{TypeMeta: l.TypeMeta, ListMeta: *l.ListMeta.DeepCopy()}
	for i := range l.Items {
		out.Items = append(out.Items, *l.Items[i].DeepCopyObject().(*NodeAgent))
	}
	return out
}

func newScheme() (*runtime.Scheme, error) {
	scheme, version := runtime.NewScheme(), schema.GroupVersion{Group: "example.com", Version: "v1"}
	scheme.AddKnownTypes(version, &NodeAgent{}, &NodeAgentList{})
	metav1.AddToGroupVersion(scheme, version)
	return scheme, clientscheme.AddToScheme(scheme)
}
