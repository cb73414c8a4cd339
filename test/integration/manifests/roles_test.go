// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/authz/rbac"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// grant is the part of a ClusterRole or a ClusterRoleBinding that decides access.
type grant struct {
	Rules    []rbacv1.PolicyRule `json:"rules"`
	RoleRef  rbacv1.RoleRef      `json:"roleRef"`
	Subjects []rbacv1.Subject    `json:"subjects"`
}

func TestCertificateRolesMatchStandalone(t *testing.T) {
	t.Parallel()
	for component, group := range map[string]string{"renamed": "certificates.pinnace.dev", "takeover": "certificates.k8s.io"} {
		text, err := os.ReadFile(filepath.Join(artifacts, "components", component, "certificate-roles.yaml"))
		require.NoError(t, err)
		got := map[string]grant{}
		for _, object := range objects(t, text) {
			var g grant
			require.NoError(t, runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &g))
			got[object.GetKind()+"/"+object.GetName()] = g
		}
		if diff := cmp.Diff(standaloneGrants(t, group), got); diff != "" {
			t.Errorf("%s (-standalone +component):\n%s", component, diff)
		}
	}
}

// standaloneGrants returns Pinnace's own bootstrap roles and bindings, for a server that serves CSRs in group.
func standaloneGrants(t *testing.T, group string) map[string]grant {
	t.Helper()
	policy, err := rbac.NewPolicy()
	require.NoError(t, err)
	out := map[string]grant{}
	for _, role := range policy.ClusterRoles {
		// Only a standalone server has enrollment tokens. The chart has the role for ACME only if that is enabled.
		if !strings.HasPrefix(role.Name, "pinnace:") || role.Name == "pinnace:enrollment-token-issuer" ||
			role.Name == "pinnace:acme-credential-issuer" {
			continue
		}
		for _, rule := range role.Rules {
			rule.APIGroups[0] = strings.Replace(rule.APIGroups[0], "certificates.k8s.io", group, 1)
		}
		out["ClusterRole/"+role.Name] = grant{Rules: role.Rules}
	}
	for _, binding := range policy.ClusterRoleBindings {
		if strings.HasPrefix(binding.Name, "pinnace:") {
			out["ClusterRoleBinding/"+binding.Name] = grant{RoleRef: binding.RoleRef, Subjects: binding.Subjects}
		}
	}
	return out
}
