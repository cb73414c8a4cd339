// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package convert_test

import (
	"errors"
	"testing"
	"unsafe"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	rbacv1beta1 "k8s.io/api/rbac/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/convert"
)

func newScheme(t *testing.T, function func(*rbacv1beta1.Role, *rbacv1.Role) error) *runtime.Scheme {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, convert.Register[*rbacv1beta1.RoleList, *rbacv1.RoleList](scheme, function))
	return scheme
}

func TestListsAreConvertedByItem(t *testing.T) {
	name, page := metav1.ObjectMeta{Name: "a"}, metav1.ListMeta{ResourceVersion: "7", Continue: "next"}
	in := &rbacv1beta1.RoleList{ListMeta: page, Items: []rbacv1beta1.Role{
		{Kind: "Role", ObjectMeta: name, Rules: []rbacv1beta1.PolicyRule{{Verbs: []string{"get"}}}},
	}}
	got := &rbacv1.RoleList{}
	require.NoError(t, newScheme(t, convert.JSON).Convert(in, got, nil))
	want := &rbacv1.RoleList{ListMeta: page, Items: []rbacv1.Role{{ObjectMeta: name, Rules: []rbacv1.PolicyRule{{Verbs: []string{"get"}}}}}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestConvertedObjectSharesTheUID(t *testing.T) {
	in, out := &rbacv1beta1.Role{UID: "1234"}, &rbacv1.Role{}
	require.NoError(t, newScheme(t, convert.JSON).Convert(in, out, nil))
	if unsafe.StringData(string(in.UID)) != unsafe.StringData(string(out.UID)) {
		t.Errorf("the UID %q is a new string, so the list cache would never find the object", out.UID)
	}
}

func TestFunctionGetsACopyOfANonEmptyObject(t *testing.T) {
	failure := errors.New("failure")
	scheme := newScheme(t, func(in *rbacv1beta1.Role, _ *rbacv1.Role) error {
		clear(in.Labels)
		return failure
	})
	out := &rbacv1.Role{Name: "stale"}
	if err := scheme.Convert(&rbacv1beta1.Role{}, out, nil); err != nil || out.Name != "" {
		t.Errorf("an empty object became %v, %v", out, err)
	}
	in := &rbacv1beta1.RoleList{Items: []rbacv1beta1.Role{{Labels: map[string]string{"a": "b"}}}}
	if err := scheme.Convert(in, &rbacv1.RoleList{}, nil); !errors.Is(err, failure) || len(in.Items[0].Labels) != 1 {
		t.Errorf("got %v, and the input is now %v", err, in)
	}
}
