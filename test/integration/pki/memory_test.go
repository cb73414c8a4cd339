// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const memoryLimitMiB = 256

func secret(name string, size int) *corev1.Secret {
	return &corev1.Secret{Name: name, Data: map[string][]byte{"data": make([]byte, size)}}
}

func (s server) editor(t *testing.T, login credential) kubernetes.Interface {
	t.Helper()
	name := login.Subject.CommonName
	_, err := s.kube.RbacV1().ClusterRoleBindings().Create(t.Context(), &rbacv1.ClusterRoleBinding{
		Name: name, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: "edit"}, Subjects: []rbacv1.Subject{{Kind: "User", Name: name}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	client := protobufClient(s.withCredential(login).config)
	require.Eventually(t, func() error {
		_, err := client.CoreV1().Secrets("default").List(t.Context(), metav1.ListOptions{})
		return err
	})
	return client
}

// fillMemory creates objects concurrently until the server refuses one. It returns the number of objects created.
func fillMemory(t *testing.T, writers int, create func(name string) error) int {
	t.Helper()
	var attempts, created atomic.Int64
	var wg sync.WaitGroup
	errs, prefix := make([]error, writers), ts.UniqueName("fill")
	for i := range errs {
		wg.Go(func() {
			for errs[i] == nil || apierrors.IsTooManyRequests(errs[i]) {
				errs[i] = create(fmt.Sprintf("%s-%d", prefix, attempts.Add(1)))
				if errs[i] == nil {
					created.Add(1)
				}
			}
		})
	}
	wg.Wait()
	for _, err := range errs {
		wantInsufficientStorage(t, err, "memory limit of")
	}
	return int(created.Load())
}

// fillWatches opens watches of Secrets until one is refused, and returns a function that closes them.
func fillWatches(t *testing.T, client kubernetes.Interface) (stop func()) {
	t.Helper()
	var stops []func()
	for range 10_000 {
		w, err := client.CoreV1().Secrets("default").Watch(t.Context(), metav1.ListOptions{})
		if err == nil {
			stops = append(stops, w.Stop)
			continue
		}
		if !apierrors.IsTooManyRequests(err) || !strings.Contains(err.Error(), "memory limit of") {
			t.Fatalf("watch %d: got %v, want 429 with the memory limit", len(stops), err)
		}
		t.Logf("%d watches were accepted", len(stops))
		return func() {
			for _, stop := range stops {
				stop()
			}
		}
	}
	t.Fatal("no watch was refused")
	return nil
}

func TestMemoryLimit(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	ctx, dir := t.Context(), t.TempDir()
	p := ts.StartWithMemoryLimit(t, memoryLimitMiB, dir)
	s := connect(p.Config)
	login := s.issue(t, loginSigner, "busy")
	busy, other := s.editor(t, login), s.editor(t, s.issue(t, loginSigner, "other"))
	secrets := busy.CoreV1().Secrets("default")

	stop := fillWatches(t, busy)
	w, err := other.CoreV1().Secrets("default").Watch(ctx, metav1.ListOptions{})
	require.NoError(t, err)
	w.Stop()
	stop()

	// Update one Secret many times. Its old versions in the watch cache and in etcd's log would be enough to exceed the memory
	// limit.
	churned, err := secrets.Create(ctx, secret("churned", 1_000_000), metav1.CreateOptions{})
	require.NoError(t, err)
	for range 130 {
		churned.Data["data"][0]++
		churned, err = secrets.Update(ctx, churned, metav1.UpdateOptions{})
		require.NoError(t, err)
	}

	stored := 1
	for _, step := range []struct{ writers, size int }{{20, 1_000_000}, {1, 100_000}, {1, 10_000}, {1, 100}} {
		stored += fillMemory(t, step.writers, func(name string) error {
			_, err := secrets.Create(ctx, secret(name, step.size), metav1.CreateOptions{})
			return err
		})
		t.Logf("%d Secrets are stored", stored)
	}
	wantAll := func(client kubernetes.Interface) {
		t.Helper()
		list, err := client.CoreV1().Secrets("default").List(ctx, metav1.ListOptions{})
		require.NoError(t, err)
		if len(list.Items) != stored {
			t.Errorf("got %d Secrets, want %d", len(list.Items), stored)
		}
	}
	// Each watch sends all Secrets as initial events, which the client never reads.
	burst, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for range 50 {
		go func() { _, _ = secrets.Watch(burst, metav1.ListOptions{}) }()
	}
	<-burst.Done()
	wantAll(other)
	ts.MustSend(t, ts.Request{Config: p.Config, Method: http.MethodGet, Path: "/api/v1/secrets", Accept: ts.ContentYAML}, http.StatusInsufficientStorage)
	s.mustRevoke(t, login)
	s.withCredential(login).wantUnauthorized(t)

	_ = p.Stop(t, syscall.SIGKILL)
	restarted := protobufClient(ts.StartWithMemoryLimit(t, memoryLimitMiB, dir).Config)
	wantAll(restarted)
	secrets = restarted.CoreV1().Secrets("default")
	require.NoError(t, secrets.DeleteCollection(ctx, metav1.DeleteOptions{}, metav1.ListOptions{}))
	require.Eventually(t, func() error {
		_, err := secrets.Create(ctx, secret("resumed", 1_000_000), metav1.CreateOptions{})
		return err
	})
}
