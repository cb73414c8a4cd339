// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package namespace_test

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/controllers/namespace"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type roundTripperFunc func(*http.Request) (*http.Response, error)

func (f roundTripperFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// interceptedController returns a controller that sends one request at a time, and calls beforeRequest before each one.
func interceptedController(config *rest.Config, beforeRequest func(*http.Request)) *namespace.Controller {
	var mu sync.Mutex
	intercepted := rest.CopyConfig(config)
	intercepted.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripperFunc(func(r *http.Request) (*http.Response, error) {
			mu.Lock()
			defer mu.Unlock()
			beforeRequest(r)
			return next.RoundTrip(r)
		})
	})
	return namespace.New(namespace.Config{
		Namespaces: kubernetes.NewForConfigOrDie(intercepted).CoreV1().Namespaces(),
		Discovery:  discovery.ToServerResourcesInterfaceWithContext(kubernetes.NewForConfigOrDie(config).Discovery()),
		Metadata:   metadata.NewForConfigOrDie(intercepted),
	})
}

// recreate force-finalizes a namespace from createAndDeleteNamespace, and creates it again with three DaemonSets. DaemonSet "a"
// is deleted and recreated, "b" is updated in place if it still exists, and "c" is new.
func recreate(ctx context.Context, client kubernetes.Interface, name string) error {
	empty := &corev1.Namespace{Name: name}
	old, err := client.CoreV1().Namespaces().Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	old.Spec.Finalizers = nil
	if _, err := client.CoreV1().Namespaces().Finalize(ctx, old, metav1.UpdateOptions{}); err != nil {
		return err
	}
	if _, err := client.CoreV1().Namespaces().Create(ctx, empty, metav1.CreateOptions{}); err != nil {
		return err
	}
	daemonSets := client.AppsV1().DaemonSets(name)
	if err := daemonSets.Delete(ctx, "a", metav1.DeleteOptions{}); err != nil && !apierrors.IsNotFound(err) {
		return err
	}
	const manifest = `{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: %s}, spec: {selector: {matchLabels: {a: b}},
  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: new}]}}}}`
	return wait.PollUntilContextTimeout(ctx, 10*time.Millisecond, require.Timeout, true, func(ctx context.Context) (bool, error) {
		for _, name := range []string{"a", "b", "c"} {
			_, err := daemonSets.Patch(ctx, name, types.ApplyPatchType, fmt.Appendf(nil, manifest, name), metav1.PatchOptions{FieldManager: "test", Force: new(true)})
			if apierrors.IsForbidden(err) {
				return false, nil // admission has not seen the new namespace yet
			}
			if err != nil {
				return false, err
			}
		}
		return true, nil
	})
}

// The controller must not modify a namespace that is recreated during a sync. Iteration N recreates it before request N.
func TestRecreatedNamespaceIsUntouched(t *testing.T) {
	t.Parallel()
	require.Long(t)
	config := start(t)
	client := kubernetes.NewForConfigOrDie(config)
	for step := 1; ; step++ {
		old, err := client.CoreV1().Namespaces().Get(t.Context(), createAndDeleteNamespace(t, config), metav1.GetOptions{})
		require.NoError(t, err)
		requests, interrupted := 0, ""
		err = interceptedController(config, func(r *http.Request) {
			requests++
			if requests == step {
				interrupted = r.Method + " " + r.URL.Path
				if err := recreate(t.Context(), client, old.Name); err != nil {
					t.Error(err)
				}
			}
		}).Sync(t.Context(), old)
		if !apierrors.IsConflict(err) {
			require.NoError(t, err)
		}
		current, err := client.CoreV1().Namespaces().Get(t.Context(), old.Name, metav1.GetOptions{})
		if interrupted == "" {
			if !apierrors.IsNotFound(err) {
				t.Errorf("after an uninterrupted run: got %v, want NotFound", err)
			}
			return
		}
		require.NoError(t, err)
		if len(current.Spec.Finalizers) != 1 || len(current.Status.Conditions) != 0 {
			t.Errorf("recreated before %s: the new namespace was modified: %v", interrupted, current)
		}
		list, err := client.AppsV1().DaemonSets(old.Name).List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		if len(list.Items) != 3 {
			t.Errorf("recreated before %s: %d of 3 DaemonSets are left", interrupted, len(list.Items))
		}
	}
}

func TestConstantlyUpdatedObjectDoesNotBlockDeletion(t *testing.T) {
	t.Parallel()
	config := start(t)
	client := kubernetes.NewForConfigOrDie(config)
	old, err := client.CoreV1().Namespaces().Get(t.Context(), createAndDeleteNamespace(t, config), metav1.GetOptions{})
	require.NoError(t, err)
	updates := 0
	require.NoError(t, interceptedController(config, func(*http.Request) {
		updates++
		patch := fmt.Appendf(nil, `{"metadata": {"labels": {"update": "%d"}}}`, updates)
		_, err := client.AppsV1().DaemonSets(old.Name).Patch(t.Context(), "a", types.MergePatchType, patch, metav1.PatchOptions{})
		if err != nil && !apierrors.IsNotFound(err) {
			t.Error(err)
		}
	}).Sync(t.Context(), old))
	if _, err := client.CoreV1().Namespaces().Get(t.Context(), old.Name, metav1.GetOptions{}); !apierrors.IsNotFound(err) {
		t.Errorf("got %v, want NotFound", err)
	}
}
