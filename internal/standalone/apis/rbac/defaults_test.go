// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/kubernetes/pkg/api/legacyscheme"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/rbac"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestDefaults(t *testing.T) {
	t.Parallel()
	scheme := runtime.NewScheme()
	require.NoError(t, rbac.Install(scheme, rbacv1.SchemeGroupVersion))
	got := &rbacv1.RoleBinding{
		RoleRef: rbacv1.RoleRef{Kind: "Role", Name: "r"},
		Subjects: []rbacv1.Subject{
			{Kind: "User"}, {Kind: "Group"}, {Kind: "ServiceAccount"}, {Kind: "Robot"}, {Kind: "User", APIGroup: "apps"},
		},
	}
	scheme.Default(got)
	want := &rbacv1.RoleBinding{
		RoleRef: rbacv1.RoleRef{Kind: "Role", Name: "r", APIGroup: "rbac.authorization.k8s.io"},
		Subjects: []rbacv1.Subject{
			{Kind: "User", APIGroup: "rbac.authorization.k8s.io"}, {Kind: "Group", APIGroup: "rbac.authorization.k8s.io"},
			{Kind: "ServiceAccount"}, {Kind: "Robot"}, {Kind: "User", APIGroup: "apps"},
		},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("defaults (-want +got):\n%s", diff)
	}
	forRandomObjects(t, func(t *testing.T, obj, _ runtime.Object) {
		theirs := obj.DeepCopyObject()
		legacyscheme.Scheme.Default(theirs)
		scheme.Default(obj)
		if diff := cmp.Diff(theirs, obj); diff != "" {
			t.Errorf("not upstream's defaults (-upstream +got):\n%s", diff)
		}
	})
}
