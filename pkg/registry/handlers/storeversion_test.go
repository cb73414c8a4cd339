// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/conversion"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/testing/memstore"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

// alphaObject is a version of object that has data.text in a field of its own.
type alphaObject struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Text              string `json:"text"`
}

func (o *alphaObject) DeepCopyObject() runtime.Object {
	return &alphaObject{o.TypeMeta, *o.DeepCopy(), o.Text}
}

func installVersions(scheme *runtime.Scheme, gv schema.GroupVersion) error {
	scheme.AddKnownTypes(gv, &object{})
	scheme.AddKnownTypes(schema.GroupVersion{Version: runtime.APIVersionInternal}, &object{})
	scheme.AddKnownTypeWithName(schema.GroupVersionKind{Version: "v1alpha1", Kind: "ConfigMap"}, &alphaObject{})
	return errors.Join(
		scheme.AddConversionFunc(&alphaObject{}, &object{}, func(in, out any, _ conversion.Scope) error {
			*out.(*object) = object{ObjectMeta: in.(*alphaObject).ObjectMeta, Data: map[string]string{"text": in.(*alphaObject).Text}}
			return nil
		}),
		scheme.AddConversionFunc(&object{}, &alphaObject{}, func(in, out any, _ conversion.Scope) error {
			*out.(*alphaObject) = alphaObject{ObjectMeta: in.(*object).ObjectMeta, Text: in.(*object).Data["text"]}
			return nil
		}))
}

func TestStoreGetsItsVersion(t *testing.T) {
	scheme, memory := runtime.NewScheme(), new(memstore.Memory[alphaObject, *alphaObject])
	options := handlers.StoreOptions(memory.Store(), handlers.StoreConfig{Scheme: scheme, Namespaced: true})
	if _, err := options.GetRESTOptions(schema.GroupResource{}, &object{}); !strings.Contains(fmt.Sprint(err), "converting") {
		t.Fatalf("startup without conversions: got %v", err)
	}
	require.NoError(t, installVersions(scheme, schema.GroupVersion{Version: "v1"}))
	f := newRegistry(t, scheme, options)
	for _, color := range []string{"red", "blue", "blue"} {
		obj := colored("a", color)
		obj.Data = map[string]string{"text": "kept"}
		require.NoError(t, f.put(obj))
	}
	if rows, _ := memory.List(f.ctx, handlers.Query{}); rows[0].Text != "kept" || rows[0].APIVersion != "v1alpha1" {
		t.Errorf("the store has %+v", rows)
	}
	if got := f.page(listOptions{}).Items[0]; got.Data["text"] != "kept" || got.APIVersion != "" {
		t.Errorf("the list has %+v", got)
	}
	require.NoError(t, f.remove("a", metav1.DeleteOptions{}))
	f.wantEvents(listOptions{ResourceVersion: "1"}, "ADDED ared@2", "MODIFIED ablue@3", "DELETED ablue@4")
}

func TestObjectOfAnotherVersionIsNotOverwritten(t *testing.T) {
	f, row := newFixture(t, nil), colored("a", "red")
	row.APIVersion, row.UID = "v1alpha1", "1"
	_, err := f.good.Create(f.ctx, row)
	require.NoError(t, err)
	if err := f.put(colored("a", "blue")); !strings.Contains(fmt.Sprint(err), `stored as "v1alpha1"`) {
		t.Errorf("got %v, want an error that names the version", err)
	}
	f.wantRevision(2)
}
