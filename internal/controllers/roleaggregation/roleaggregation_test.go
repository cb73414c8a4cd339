// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package roleaggregation_test

import (
	"context"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/internal/controllers/roleaggregation"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func role(name, label string, resources ...string) *rbacv1.ClusterRole {
	r := &rbacv1.ClusterRole{Name: name}
	if label != "" {
		r.Labels = map[string]string{"in": label}
	}
	for _, resource := range resources {
		r.Rules = append(r.Rules, rbacv1.PolicyRule{Verbs: []string{"get"}, APIGroups: []string{""}, Resources: []string{resource}})
	}
	return r
}

func aggregating(r *rbacv1.ClusterRole, labels ...string) *rbacv1.ClusterRole {
	r.AggregationRule = &rbacv1.AggregationRule{}
	for _, label := range labels {
		selector := metav1.LabelSelector{MatchLabels: map[string]string{"in": label}}
		r.AggregationRule.ClusterRoleSelectors = append(r.AggregationRule.ClusterRoleSelectors, selector)
	}
	return r
}

func awaitRules(t *testing.T, client kubernetes.Interface, name string, want ...string) {
	t.Helper()
	require.Poll(t, func() string {
		found, err := client.RbacV1().ClusterRoles().Get(t.Context(), name, metav1.GetOptions{})
		require.NoError(t, err)
		var got []string
		for _, rule := range found.Rules {
			got = append(got, rule.Resources...)
		}
		return cmp.Diff(want, got)
	})
}

func TestRulesAreAggregated(t *testing.T) {
	t.Parallel()
	client := fake.NewClientset(
		role("b", "x", "pods", "nodes"), role("a", "x", "secrets", "pods"), role("c", "y", "events"), role("d", "", "jobs"),
		aggregating(role("some", "x", "old"), "x", "y"), aggregating(role("none", ""), "z"), aggregating(role("outer", ""), "y"),
	)
	failures := 0
	client.PrependReactor("patch", "clusterroles", func(clienttesting.Action) (bool, runtime.Object, error) {
		failures++
		if failures == 1 {
			return true, nil, apierrors.NewInternalError(errors.New("once"))
		}
		return false, nil, nil
	})
	factory := informers.NewSharedInformerFactory(client, 0)
	controller := roleaggregation.New(client.RbacV1().ClusterRoles(), factory.Rbac().V1().ClusterRoles())
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		controller.Run(ctx)
	}()
	factory.Start(ctx.Done())
	defer factory.Shutdown()
	defer func() { stop(); <-ended }()

	// Rules are deduplicated, and ordered by selector and then by role name.
	awaitRules(t, client, "some", "secrets", "pods", "nodes", "events")
	awaitRules(t, client, "none")
	awaitRules(t, client, "outer", "events")
	require.NoError(t, client.RbacV1().ClusterRoles().Delete(t.Context(), "a", metav1.DeleteOptions{}))
	awaitRules(t, client, "some", "pods", "nodes", "events")
	if _, err := client.RbacV1().ClusterRoles().Create(t.Context(), role("e", "z", "leases"), metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	awaitRules(t, client, "none", "leases")
	// A role that loses its label matches only in its old state.
	if _, err := client.RbacV1().ClusterRoles().Update(t.Context(), role("b", "z", "pods", "nodes"), metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
	awaitRules(t, client, "some", "events")
	awaitRules(t, client, "none", "pods", "nodes", "leases")
}

func TestOnlyAffectedRolesAreAggregated(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		changed *rbacv1.ClusterRole
		want    []string
	}{
		"a role that nothing selects": {role("other", "z"), nil},
		"a selected role":             {role("a", "x"), []string{"of-x"}},
		"an aggregating role":         {role("of-y", ""), []string{"of-y"}},
	} {
		client := fake.NewClientset()
		informer := informers.NewSharedInformerFactory(client, 0).Rbac().V1().ClusterRoles()
		// Both aggregating roles lack their rules, so each one that is aggregated is written.
		for _, cached := range []*rbacv1.ClusterRole{
			role("a", "x", "pods"), role("b", "y", "jobs"), aggregating(role("of-x", ""), "x"), aggregating(role("of-y", ""), "y"),
		} {
			require.NoError(t, informer.Informer().GetStore().Add(cached))
		}
		require.NoError(t, roleaggregation.New(client.RbacV1().ClusterRoles(), informer).Sync(t.Context(), test.changed))
		var written []string
		for _, action := range client.Actions() {
			written = append(written, action.(clienttesting.PatchAction).GetName())
		}
		if diff := cmp.Diff(test.want, written); diff != "" {
			t.Errorf("%s: written roles (-want +got):\n%s", name, diff)
		}
	}
}
