// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/component-helpers/auth/rbac/validation"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// checkBootstrapRoles checks that the upgrade adds rules to the stored roles for resources that the previous release did not
// serve.
func checkBootstrapRoles(t *testing.T, config *rest.Config) {
	t.Helper()
	all := []string{"get configmaps", "update configmaps", "get secrets", "update secrets"}
	for name, want := range map[string][]string{"view": {"get configmaps"}, "edit": all, "admin": all} {
		require.Eventually(t, func() error {
			role, err := kubernetes.NewForConfigOrDie(config).RbacV1().ClusterRoles().Get(t.Context(), name, metav1.GetOptions{})
			require.NoError(t, err)
			var got []string
			for _, resource := range []string{"configmaps", "secrets"} {
				for _, verb := range []string{"get", "update"} {
					rule := rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{resource}, Verbs: []string{verb}}
					if allowed, _ := validation.Covers(role.Rules, []rbacv1.PolicyRule{rule}); allowed {
						got = append(got, verb+" "+resource)
					}
				}
			}
			return ts.DiffError(map[string][]string{name: want}, map[string][]string{name: got})
		})
	}
}
