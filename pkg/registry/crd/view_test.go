// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd_test

import (
	"context"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry/crd"
	"github.com/pinnace-io/pinnace/pkg/registry/view"
)

type Vault struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec vaultSpec `json:"spec"`
}

type vaultSpec struct {
	Public  bool        `json:"public,omitempty"`
	Alarm   bool        `json:"alarm,omitempty"`
	Balance int32       `json:"balance,omitempty"`
	Weight  float64     `json:"weight,omitempty"`
	Items   []vaultItem `json:"items,omitempty"`
}

type vaultItem struct {
	Name    string `json:"name"`
	Value   string `json:"value,omitempty"`
	Private bool   `json:"private,omitempty"`
}

func (v *Vault) DeepCopyObject() runtime.Object {
	out := *v
	v.DeepCopyInto(&out.ObjectMeta)
	out.Spec.Items = slices.Clone(v.Spec.Items)
	return &out
}

func viewVault(_ context.Context, u user.Info, v *Vault) *Vault {
	if u.GetName() == "admin" || v.Spec.Public {
		return v
	}
	v.Spec.Alarm, v.Spec.Balance = false, 0
	v.Spec.Items = slices.DeleteFunc(v.Spec.Items, func(item vaultItem) bool { return item.Private })
	for i, item := range v.Spec.Items {
		if item.Name == "secret" {
			v.Spec.Items[i].Value = ""
		}
	}
	return v
}

func TestViewHidesDocumentFields(t *testing.T) {
	kind := crd.New(crd.Config{
		Manifest: `{"metadata": {"name": "vaults.example.com"}, "spec": {
			"group": "example.com", "scope": "Cluster", "names": {"kind": "Vault", "plural": "vaults"},
			"versions": [{"name": "v1", "served": true, "storage": true,
				"schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}`,
		Hub: "v1",
		Install: func(s *runtime.Scheme, gv schema.GroupVersion) error {
			s.AddKnownTypes(gv, &Vault{})
			return nil
		},
	})
	vaults := view.New(runtime.NewScheme(), viewVault)
	for _, test := range []struct{ name, user, stored, want string }{
		{"hidden zeros", "guest", `{"alarm":false,"balance":0}`, `{}`},
		{"hidden values", "guest", `{"alarm":true,"balance":5}`, `{}`},
		{"visible zeros", "guest", `{"alarm":false,"public":false,"weight":0}`, `{"public":false,"weight":0}`},
		{
			"list items", "guest", `{"items":[{"name":"omitted","private":true},{"name":"secret","value":""},{"name":"open","value":""}]}`,
			`{"items":[{"name":"secret"},{"name":"open","value":""}]}`,
		},
		{"a zero that makes its item visible", "guest", `{"items":[{"name":"a","private":false}]}`, `{"items":[{"name":"a","private":false}]}`},
		{"fields that the Go type lacks", "guest", `{"balance":5,"pin":"1234","lock":{"codes":[1],"open":false}}`, `{}`},
		{"nothing hidden", "admin", `{"alarm":false,"pin":"1234","open":false}`, `{"alarm":false,"pin":"1234","open":false}`},
	} {
		t.Run(test.name, func(t *testing.T) {
			var stored, want map[string]any
			require.NoError(t, json.Unmarshal([]byte(test.stored), &stored))
			require.NoError(t, json.Unmarshal([]byte(test.want), &want))
			object, err := kind.FromDocument(&unstructured.Unstructured{Object: map[string]any{
				"apiVersion": "example.com/v1", "kind": "Vault", "metadata": map[string]any{"name": "a"}, "spec": stored,
			}})
			require.NoError(t, err)
			seen, _, err := vaults.Apply(request.WithUser(t.Context(), &user.DefaultInfo{Name: test.user}), object.(*Vault))
			require.NoError(t, err)
			got, err := kind.ToDocument(seen, "v1")
			require.NoError(t, err)
			if diff := cmp.Diff(want, got.Object["spec"]); diff != "" || got.GetName() != "a" {
				t.Errorf("view of %q (-want +got):\n%s", got.GetName(), diff)
			}
		})
	}
}
