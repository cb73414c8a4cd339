// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"net/http"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage/names"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/pinnace-io/pinnace/internal/testing/memstore"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Note is a custom server's kind. The group etcd.test stores it in etcd, and own.test in a store of its own.
type Note struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
}

type NoteList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Note `json:"items"`
}

var noteCollections = []string{"/apis/etcd.test/v1/namespaces/stored/notes", "/apis/own.test/v1/namespaces/stored/notes"}

func (Note) OpenAPIModelName() string     { return "test.notes.v1.Note" }
func (NoteList) OpenAPIModelName() string { return "test.notes.v1.NoteList" }

func (n *Note) DeepCopyObject() runtime.Object {
	return &Note{TypeMeta: n.TypeMeta, ObjectMeta: *n.ObjectMeta.DeepCopy()}
}

func (l *NoteList) DeepCopyObject() runtime.Object {
	list := &NoteList{TypeMeta: l.TypeMeta, ListMeta: *l.ListMeta.DeepCopy()}
	for _, note := range l.Items {
		list.Items = append(list.Items, *note.DeepCopyObject().(*Note))
	}
	return list
}

type noteStrategy struct {
	strategy.Base[runtime.Object]
	runtime.ObjectTyper
	names.NameGenerator
}

func (noteStrategy) NamespaceScoped() bool { return true }

// noteGroup stores its objects in etcd if own is nil.
func noteGroup(name string, own *memstore.Memory[Note, *Note]) registry.Group {
	newNote, newList := func() runtime.Object { return &Note{} }, func() runtime.Object { return &NoteList{} }
	return registry.Group{
		Name: name, Version: "v1",
		Install: func(scheme *runtime.Scheme, gv schema.GroupVersion) error {
			scheme.AddKnownTypes(gv, newNote(), newList())
			scheme.AddKnownTypes(schema.GroupVersion{Group: gv.Group, Version: runtime.APIVersionInternal}, newNote(), newList())
			metav1.AddToGroupVersion(scheme, gv)
			return nil
		},
		Resources: []resource.Resource{{
			Kind: "Note", Plural: "notes", Singular: "note", Namespaced: true, New: newNote, NewList: newList, Computed: own != nil,
			Verbs: []string{"create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"},
		}},
		Storage: func(deps registry.Deps) (map[string]rest.Storage, error) {
			rules, notes := noteStrategy{ObjectTyper: deps.Scheme, NameGenerator: names.SimpleNameGenerator}, schema.GroupResource{Group: name, Resource: "notes"}
			store := &genericregistry.Store{
				NewFunc: newNote, NewListFunc: newList, TableConvertor: rest.NewDefaultTableConvertor(notes),
				DefaultQualifiedResource: notes, SingularQualifiedResource: schema.GroupResource{Group: name, Resource: "note"},
				CreateStrategy: rules, UpdateStrategy: rules, DeleteStrategy: rules,
			}
			options := &generic.StoreOptions{RESTOptions: deps.RESTOptions}
			if own != nil {
				options.RESTOptions = handlers.StoreOptions(own.Store(), handlers.StoreConfig{Scheme: deps.Scheme, Namespaced: true, Server: deps.RESTOptions})
			}
			return map[string]rest.Storage{"notes": store}, store.CompleteWithOptions(options)
		},
		Definitions: noteDefinitions,
	}
}

func noteDefinitions(ref common.ReferenceCallback) map[string]common.OpenAPIDefinition {
	containing := func(field string, value spec.Schema, dependency string) common.OpenAPIDefinition {
		properties := map[string]spec.Schema{"apiVersion": *spec.StringProperty(), "kind": *spec.StringProperty(), field: value}
		return common.OpenAPIDefinition{
			Schema: spec.Schema{SchemaProps: spec.SchemaProps{Type: []string{"object"}, Properties: properties}}, Dependencies: []string{dependency},
		}
	}
	refer := func(model string) *spec.Schema { return &spec.Schema{Ref: ref(model)} }
	metadata, note := metav1.ObjectMeta{}.OpenAPIModelName(), Note{}.OpenAPIModelName()
	return map[string]common.OpenAPIDefinition{
		note:                          containing("metadata", *refer(metadata), metadata),
		NoteList{}.OpenAPIModelName(): containing("items", *spec.ArrayProperty(refer(note)), note),
	}
}

func (c *leftoverCluster) testCustomKinds(t *testing.T) {
	for _, collection := range noteCollections {
		c.wantNames(t, c.tenant, collection)
		if a := send(t, c.tenant, call{path: collection + "/old"}); a.code != http.StatusForbidden {
			t.Errorf("%s/old: got %d, want 403", collection, a.code)
		}
		mustSend(t, c.admin, call{method: http.MethodPatch, path: collection + "/old", contentType: mergePatch, body: keepPatch})
		c.wantNames(t, c.tenant, collection, "old")
	}
}
