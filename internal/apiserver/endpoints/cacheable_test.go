// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

func TestListCacheSkipsResourcesWithoutWatchCache(t *testing.T) {
	t.Parallel()
	var apis []API
	for _, group := range builtingroups.Standalone() {
		apis = append(apis, API{Served: scheme.Native([]resource.Group{group.Group})[0], ServedAsStored: true})
	}
	cached := map[string]bool{}
	for _, object := range cacheableObjects(apis) {
		cached[reflect.TypeOf(object).Elem().Name()] = true
	}
	for kind, want := range map[string]bool{"CertificateSigningRequest": true, "Event": false, "IssuedCertificate": false, "CertificateRevocation": false} {
		if cached[kind] != want {
			t.Errorf("%s is cached: got %t, want %t", kind, cached[kind], want)
		}
	}
}

type Widget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
}

type WidgetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`
	Items           []Widget `json:"items"`
}

// Each list needs its ListMeta. With TypeMeta alone, it would inherit protobuf methods, and be uncacheable for that reason.
type listWithTrailer struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`
	Items           []Widget `json:"items"`
	Trailer         []string `json:"trailer"`
}

type listWithOptionalItems struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`
	Items           []Widget `json:"items,omitempty"`
}

type listWithOwnJSON struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`
	Items           []Widget `json:"items"`
}

type sortedPorts []int

func (sortedPorts) MarshalJSON() ([]byte, error) { return []byte("[]"), nil }

type listWithOwnFieldJSON struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`
	Ports           map[string]*sortedPorts `json:"ports"`
	Items           []Widget                `json:"items"`
}

type olderWidget Widget

type olderWidgetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`
	Items           []olderWidget `json:"items"`
}

func (w *olderWidget) DeepCopyObject() runtime.Object           { return w }
func (l *olderWidgetList) DeepCopyObject() runtime.Object       { return l }
func (l *listWithOwnFieldJSON) DeepCopyObject() runtime.Object  { return l }
func (w *Widget) DeepCopyObject() runtime.Object                { return w }
func (l *WidgetList) DeepCopyObject() runtime.Object            { return l }
func (l *listWithTrailer) DeepCopyObject() runtime.Object       { return l }
func (l *listWithOptionalItems) DeepCopyObject() runtime.Object { return l }
func (l *listWithOwnJSON) DeepCopyObject() runtime.Object       { return l }
func (*listWithOwnJSON) MarshalJSON() ([]byte, error)           { return []byte("{}"), nil }

func TestCacheableVersions(t *testing.T) {
	t.Parallel()
	v1 := schema.GroupVersion{Group: "example.com", Version: "v1"}
	action := func(response string) []resource.Subresource {
		return []resource.Subresource{{Name: "act", Request: "Widget", Response: response}}
	}
	for name, test := range map[string]struct {
		list         runtime.Object
		subresources []resource.Subresource
		undeclared   bool
		transient    bool
		want         []runtime.Object
	}{
		"plain":                    {list: &WidgetList{}, want: []runtime.Object{&Widget{}}},
		"action with one object":   {list: &WidgetList{}, subresources: action("Widget"), want: []runtime.Object{&Widget{}}},
		"action with a list":       {list: &WidgetList{}, subresources: action("WidgetList")},
		"not listed as stored":     {list: &WidgetList{}, undeclared: true},
		"no watch cache":           {list: &WidgetList{}, transient: true},
		"a field after the items":  {list: &listWithTrailer{}},
		"optional items":           {list: &listWithOptionalItems{}},
		"a JSON method of its own": {list: &listWithOwnJSON{}},
		"a field's JSON method":    {list: &listWithOwnFieldJSON{}},
		"protobuf":                 {list: &appsv1.DaemonSetList{}},
	} {
		types := runtime.NewScheme()
		types.AddKnownTypes(v1, &Widget{})
		types.AddKnownTypeWithName(v1.WithKind("WidgetList"), test.list)
		older := schema.GroupVersion{Group: v1.Group, Version: "v1beta1"}
		types.AddKnownTypeWithName(older.WithKind("Widget"), &olderWidget{})
		types.AddKnownTypeWithName(older.WithKind("WidgetList"), &olderWidgetList{})
		versions := []resource.Version{{Name: v1.Version}, {Name: older.Version}}
		group := resource.Group{Name: v1.Group, Version: v1.Version, Versions: versions, Resources: []resource.Resource{{
			Kind: "Widget", Plural: "widgets", Subresources: test.subresources, Transient: test.transient,
			New:     func() runtime.Object { return &Widget{} },
			NewList: func() runtime.Object { return test.list },
		}}}
		api := API{Served: scheme.Native([]resource.Group{group})[0]}
		if !test.undeclared {
			api.ListedAsStored = []string{"widgets"}
		}
		if diff := cmp.Diff(test.want, cacheableVersions(types, api)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
