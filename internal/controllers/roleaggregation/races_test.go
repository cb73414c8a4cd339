// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package roleaggregation_test

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/controllers/roleaggregation"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func TestStaleCacheOverwritesNothing(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	server := &envtest.Environment{Args: []string{"--controllers="}, StartTimeout: 2 * time.Minute}
	config, err := server.Start(ctx)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, server.Stop(context.WithoutCancel(ctx))) })
	client := kubernetes.NewForConfigOrDie(config)
	roles := client.RbacV1().ClusterRoles()

	// The informer is never started, so its cache misses every later change.
	informer := informers.NewSharedInformerFactory(client, 0).Rbac().V1().ClusterRoles()
	require.NoError(t, informer.Informer().GetStore().Add(role("source", "x", "secrets")))
	for _, name := range []string{"unchanged", "deleted", "recreated", "updated"} {
		created, err := roles.Create(ctx, aggregating(role(name, ""), "x"), metav1.CreateOptions{})
		require.NoError(t, err)
		require.NoError(t, informer.Informer().GetStore().Add(created))
	}
	require.NoError(t, roles.Delete(ctx, "deleted", metav1.DeleteOptions{}))
	require.NoError(t, roles.Delete(ctx, "recreated", metav1.DeleteOptions{}))
	_, err = roles.Create(ctx, role("recreated", "", "events"), metav1.CreateOptions{})
	require.NoError(t, err)
	_, err = roles.Update(ctx, role("updated", "", "events"), metav1.UpdateOptions{})
	require.NoError(t, err)

	require.NoError(t, roleaggregation.New(roles, informer).Sync(ctx, role("source", "x")))

	if _, err := roles.Get(ctx, "deleted", metav1.GetOptions{}); !apierrors.IsNotFound(err) {
		t.Errorf("deleted: got %v, want NotFound", err)
	}
	for name, resource := range map[string]string{"unchanged": "secrets", "recreated": "events", "updated": "events"} {
		got, err := roles.Get(ctx, name, metav1.GetOptions{})
		require.NoError(t, err)
		if diff := cmp.Diff(role(name, "", resource).Rules, got.Rules); diff != "" {
			t.Errorf("%s: rules (-want +got):\n%s", name, diff)
		}
	}
}
