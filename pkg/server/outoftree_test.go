// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage/names"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Ship is an out-of-tree kind without protobuf support.
type Ship struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
	Port              string `json:"port,omitempty"`
}

func (s *Ship) DeepCopyObject() runtime.Object {
	return &Ship{TypeMeta: s.TypeMeta, ObjectMeta: *s.ObjectMeta.DeepCopy(), Port: s.Port}
}

func (Ship) OpenAPIModelName() string { return "test.fleet.v1.Ship" }

type ShipList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Ship `json:"items"`
}

func (l *ShipList) DeepCopyObject() runtime.Object {
	list := &ShipList{TypeMeta: l.TypeMeta, ListMeta: *l.ListMeta.DeepCopy()}
	for _, ship := range l.Items {
		list.Items = append(list.Items, *ship.DeepCopyObject().(*Ship))
	}
	return list
}

func (ShipList) OpenAPIModelName() string { return "test.fleet.v1.ShipList" }

type shipStrategy struct {
	strategy.Base[runtime.Object]
	runtime.ObjectTyper
	names.NameGenerator
}

func (shipStrategy) NamespaceScoped() bool { return true }

func fleet() registry.Group {
	newShip, newList := func() runtime.Object { return &Ship{} }, func() runtime.Object { return &ShipList{} }
	return registry.Group{
		Name: "fleet.test", Version: "v1",
		Install: func(scheme *runtime.Scheme, gv schema.GroupVersion) error {
			scheme.AddKnownTypes(gv, newShip(), newList())
			scheme.AddKnownTypes(schema.GroupVersion{Group: gv.Group, Version: runtime.APIVersionInternal}, newShip(), newList())
			metav1.AddToGroupVersion(scheme, gv)
			return nil
		},
		Resources: []resource.Resource{{Kind: "Ship", Plural: "ships", Singular: "ship", Namespaced: true, New: newShip, NewList: newList}},
		Storage: func(deps registry.Deps) (map[string]rest.Storage, error) {
			decisions := shipStrategy{ObjectTyper: deps.Scheme, NameGenerator: names.SimpleNameGenerator}
			store := &genericregistry.Store{
				NewFunc: newShip, NewListFunc: newList,
				DefaultQualifiedResource:  schema.GroupResource{Group: deps.GroupVersion.Group, Resource: "ships"},
				SingularQualifiedResource: schema.GroupResource{Group: deps.GroupVersion.Group, Resource: "ship"},
				CreateStrategy:            decisions, UpdateStrategy: decisions, DeleteStrategy: decisions,
				TableConvertor: rest.NewDefaultTableConvertor(schema.GroupResource{Group: deps.GroupVersion.Group, Resource: "ships"}),
			}
			return map[string]rest.Storage{"ships": store}, store.CompleteWithOptions(&generic.StoreOptions{RESTOptions: deps.RESTOptions})
		},
		Definitions: func(ref common.ReferenceCallback) map[string]common.OpenAPIDefinition {
			ship := spec.Schema{Type: []string{"object"}, Properties: map[string]spec.Schema{
				"apiVersion": *spec.StringProperty(), "kind": *spec.StringProperty(), "port": *spec.StringProperty(),
				"metadata": {SchemaProps: spec.SchemaProps{Ref: ref(metav1.ObjectMeta{}.OpenAPIModelName())}},
			}}
			list := spec.Schema{Type: []string{"object"}, Properties: map[string]spec.Schema{
				"items": *spec.ArrayProperty(&spec.Schema{Ref: ref(Ship{}.OpenAPIModelName())}),
			}}
			return map[string]common.OpenAPIDefinition{
				Ship{}.OpenAPIModelName():     {Schema: ship, Dependencies: []string{metav1.ObjectMeta{}.OpenAPIModelName()}},
				ShipList{}.OpenAPIModelName(): {Schema: list, Dependencies: []string{Ship{}.OpenAPIModelName()}},
			}
		},
	}
}
