// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"context"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	rbacclient "k8s.io/client-go/kubernetes/typed/rbac/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// Startup reconciles the bootstrap roles, keeps added rules, and skips roles that opt out.
func TestBootstrapRolesReconciledAtStartup(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	dir := t.TempDir()
	serve := func(body func(rbacclient.ClusterRoleInterface)) {
		t.Helper()
		environment := &envtest.Environment{DataDir: dir}
		config, err := environment.Start(ctx)
		require.NoError(t, err)
		defer func() {
			if err := environment.Stop(context.WithoutCancel(ctx)); err != nil {
				t.Error(err)
			}
		}()
		client, err := rbacclient.NewForConfig(config)
		require.NoError(t, err)
		body(client.ClusterRoles())
	}
	patch := func(roles rbacclient.ClusterRoleInterface, name, body string) {
		t.Helper()
		if _, err := roles.Patch(ctx, name, types.MergePatchType, []byte(body), metav1.PatchOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	serve(func(roles rbacclient.ClusterRoleInterface) {
		if err := roles.Delete(ctx, "system:discovery", metav1.DeleteOptions{}); err != nil {
			t.Error(err)
		}
		patch(roles, "system:basic-user", `{"rules": [{"apiGroups": ["apps"], "resources": ["daemonsets"], "verbs": ["get"]}]}`)
		patch(roles, "pinnace:certificate-signer", `{"metadata": {"annotations": {"rbac.authorization.kubernetes.io/autoupdate": "false"}}, "rules": []}`)
	})
	serve(func(roles rbacclient.ClusterRoleInterface) {
		for name, want := range map[string]int{"system:discovery": 1, "system:basic-user": 4, "pinnace:certificate-signer": 0} {
			role, err := roles.Get(ctx, name, metav1.GetOptions{})
			if err != nil {
				t.Error(err)
				continue
			}
			if len(role.Rules) != want {
				t.Errorf("%s has %d rules, want %d: %v", name, len(role.Rules), want, role.Rules)
			}
		}
	})
}

func TestClusterRoleAggregation(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "kube-apiserver relies on kube-controller-manager for role aggregation")
	client, err := rbacclient.NewForConfig(ts.StartEnvironment(t, &envtest.Environment{}))
	require.NoError(t, err)
	for _, name := range []string{"admin", "edit", "view"} {
		require.Poll(t, func() string {
			role, err := client.ClusterRoles().Get(t.Context(), name, metav1.GetOptions{})
			switch {
			case err != nil:
				return err.Error()
			case len(role.Rules) == 0:
				return name + " has no rules"
			}
			return ""
		})
	}
}
