// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac_test

import (
	"errors"
	"maps"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/component-helpers/auth/rbac/validation"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac/bootstrappolicy"

	"github.com/pinnace-io/pinnace/internal/authz/rbac"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Each bootstrap role must match kube-apiserver's role of the same name, limited to the resources that Pinnace serves.
func TestRolesMatchUpstream(t *testing.T) {
	t.Parallel()
	policy, err := rbac.NewPolicy()
	require.NoError(t, err)
	theirs := map[string]rbacv1.ClusterRole{}
	for _, role := range bootstrappolicy.ClusterRoles() {
		theirs[role.Name] = role
	}
	for _, role := range policy.ClusterRoles {
		want, ok := theirs[role.Name]
		if !ok {
			if !strings.HasPrefix(role.Name, "pinnace:") {
				t.Errorf("kube-apiserver has no role %s", role.Name)
			}
			continue
		}
		if ok, more := validation.Covers(want.Rules, role.Rules); !ok {
			t.Errorf("%s allows more than kube-apiserver's: %v", role.Name, more)
		}
		if diff := cmp.Diff(want.Labels, role.Labels) + cmp.Diff(want.Annotations, role.Annotations) + cmp.Diff(want.AggregationRule, role.AggregationRule); diff != "" {
			t.Errorf("%s (-kube-apiserver +ours):\n%s", role.Name, diff)
		}
		// Check for missing permissions, except in roles whose upstream rules cover resources that Pinnace does not serve.
		if !strings.HasPrefix(role.Name, "system:aggregate-to-") && role.Name != "system:monitoring" {
			if ok, missing := validation.Covers(role.Rules, want.Rules); !ok {
				t.Errorf("%s allows less than kube-apiserver's: %v", role.Name, missing)
			}
		}
	}
}

func TestBindingsMatchUpstream(t *testing.T) {
	t.Parallel()
	policy, err := rbac.NewPolicy()
	require.NoError(t, err)
	theirs := map[string]rbacv1.ClusterRoleBinding{}
	for _, binding := range bootstrappolicy.ClusterRoleBindings() {
		theirs[binding.Name] = binding
	}
	roles := map[string]bool{}
	for _, role := range policy.ClusterRoles {
		roles[role.Name] = true
	}
	for _, binding := range policy.ClusterRoleBindings {
		if diff := cmp.Diff(theirs[binding.Name], binding); diff != "" && !strings.HasPrefix(binding.Name, "pinnace:") {
			t.Errorf("%s (-kube-apiserver +ours):\n%s", binding.Name, diff)
		}
		if !roles[binding.RoleRef.Name] {
			t.Errorf("%s refers to a missing role", binding.Name)
		}
		delete(theirs, binding.Name)
	}
	for name := range maps.Keys(theirs) {
		if roles[name] {
			t.Errorf("the binding %s is missing", name)
		}
	}
}

func TestReconcileTriesAgain(t *testing.T) {
	t.Parallel()
	policy, err := rbac.NewPolicy()
	require.NoError(t, err)
	client := fake.NewClientset()
	var tries atomic.Int64
	client.PrependReactor("create", "clusterroles", func(clienttesting.Action) (bool, runtime.Object, error) {
		return tries.Add(1) <= int64(2*len(policy.ClusterRoles)), nil, errors.New("no space")
	})
	policy.Reconcile(t.Context(), client.RbacV1())
	made, err := client.RbacV1().ClusterRoles().List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	if got, want := len(made.Items), len(policy.ClusterRoles); got != want {
		t.Errorf("there are %d roles, want %d", got, want)
	}
}
