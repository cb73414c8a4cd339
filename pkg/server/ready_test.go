// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"net/http"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/tools/cache"
	rbacvalidation "k8s.io/component-helpers/auth/rbac/validation"

	"github.com/pinnace-io/pinnace/internal/authz/rbac"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// The server must not be ready before the authorizer has observed the bootstrap roles. The test makes the informers sync
// on an empty database and then lag behind the writes, as they can under load.
func TestReadyImpliesBootstrapRoles(t *testing.T) {
	t.Parallel()
	c := newConfig(t, newOptions(t, t.TempDir(), nil))
	roles, bindings := c.Informers.Rbac().V1().ClusterRoles(), c.Informers.Rbac().V1().ClusterRoleBindings()
	require.NoError(t, roles.Informer().SetTransform(func(object any) (any, error) {
		time.Sleep(100 * time.Millisecond)
		return object, nil
	}))
	buildHandlerChain := c.Generic.BuildHandlerChainFunc
	c.Generic.BuildHandlerChainFunc = func(apis http.Handler, config *genericapiserver.Config) http.Handler {
		return buildHandlerChain(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPost {
				cache.WaitFor(r.Context(), "", roles.Informer().HasSyncedChecker(), bindings.Informer().HasSyncedChecker())
			}
			apis.ServeHTTP(w, r)
		}), config)
	}
	s, _ := newServerOf(t, c, nil)
	run(t, s)
	ready(t, s)

	policy, err := rbac.NewPolicy()
	require.NoError(t, err)
	for _, role := range policy.ClusterRoles {
		if _, err := roles.Lister().Get(role.Name); err != nil {
			t.Error(err)
		}
	}
	decision, reason, err := c.Generic.Authorization.Authorizer.Authorize(t.Context(), authorizer.AttributesRecord{
		User: &user.DefaultInfo{Name: "ann", Groups: []string{user.AllAuthenticated}}, Verb: "get", Path: "/apis",
	})
	if decision != authorizer.DecisionAllow {
		t.Errorf("discovery is not allowed: %s, %v", reason, err)
	}
	// The admin role gets this rule through aggregation: from view to edit, and from edit to admin.
	admin, err := roles.Lister().Get("admin")
	require.NoError(t, err)
	read := rbacv1.PolicyRule{APIGroups: []string{"apps"}, Resources: []string{"daemonsets"}, Verbs: []string{"list"}}
	if covered, _ := rbacvalidation.Covers(admin.Rules, []rbacv1.PolicyRule{read}); !covered {
		t.Error("the admin role is not aggregated yet")
	}
}
