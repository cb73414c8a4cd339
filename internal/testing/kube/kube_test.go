// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func skipWithoutBinaries(t *testing.T) {
	t.Helper()
	require.Long(t)
	if _, err := Assets(); err != nil {
		t.Skip(err)
	}
}

// checkTempCleanup points TMPDIR at a new directory and fails the test if anything is left in it.
func checkTempCleanup(t *testing.T) {
	t.Helper()
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	t.Cleanup(func() {
		entries, err := os.ReadDir(dir)
		if err != nil {
			t.Error(err)
		}
		for _, entry := range entries {
			t.Errorf("%s is left in the temporary directory", entry.Name())
		}
	})
}

func TestAssets(t *testing.T) {
	complete, incomplete := t.TempDir(), t.TempDir()
	for _, name := range []string{"etcd", "kube-apiserver", "kubectl"} {
		require.NoError(t, os.WriteFile(filepath.Join(complete, name), nil, 0o600))
	}
	t.Setenv(assetsVariable, complete)
	if dir, err := Assets(); err != nil || dir != complete {
		t.Errorf("Assets ignored %s: got %q, %v", assetsVariable, dir, err)
	}
	t.Setenv(assetsVariable, incomplete)
	if _, err := Assets(); err == nil || !strings.Contains(err.Error(), `run "make kube-binaries"`) {
		t.Errorf("got error %v for a directory with missing binaries, want one that suggests make kube-binaries", err)
	}
}

func TestCluster(t *testing.T) {
	skipWithoutBinaries(t)
	checkTempCleanup(t)
	cluster := &Cluster{}
	require.NoError(t, cluster.Start(t.Context()))
	processes := cluster.processes
	for _, user := range []struct {
		name    string
		groups  []string
		allowed bool
	}{{"admin", []string{"system:masters"}, true}, {"nobody", nil, false}} {
		config, err := cluster.User(user.name, user.groups...)
		require.NoError(t, err)
		client, err := kubernetes.NewForConfig(config)
		require.NoError(t, err)
		_, err = client.CoreV1().Namespaces().List(t.Context(), metav1.ListOptions{})
		if (user.allowed && err != nil) || (!user.allowed && !apierrors.IsForbidden(err)) {
			t.Errorf("listing namespaces as %s: got %v, want success for an allowed user and Forbidden otherwise", user.name, err)
		}
	}
	stored, err := cluster.Etcd().Get(t.Context(), "/registry/namespaces/default")
	if err != nil || stored.Count != 1 {
		t.Errorf("etcd at %s does not have the server's data: %v", cluster.EtcdEndpoint(), err)
	}
	for range 2 {
		if err := cluster.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	}
	for _, p := range processes {
		select {
		case <-p.done:
		default:
			t.Errorf("%s is still running after Stop", p.name)
		}
	}
}

func TestEtcdOnly(t *testing.T) {
	skipWithoutBinaries(t)
	cluster := &Cluster{EtcdOnly: true, Dir: t.TempDir()}
	require.NoError(t, cluster.Start(t.Context()))
	if len(cluster.processes) != 1 {
		t.Errorf("got %d processes, want 1", len(cluster.processes))
	}
	if err := cluster.Stop(context.WithoutCancel(t.Context())); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(filepath.Join(cluster.Dir, "etcd.log")); err != nil {
		t.Errorf("Stop removed the caller's directory: %v", err)
	}
}

func TestSharedEtcd(t *testing.T) {
	skipWithoutBinaries(t)
	checkTempCleanup(t)
	first := &Cluster{EtcdOnly: true, EtcdMembers: 3}
	require.NoError(t, first.Start(t.Context()))
	defer func() {
		if err := first.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	}()
	members, err := first.Etcd().MemberList(t.Context())
	if err != nil || len(members.Members) != 3 {
		t.Errorf("got etcd members %v and error %v, want 3 members", members, err)
	}
	second := &Cluster{EtcdServers: first.EtcdEndpoint()}
	require.NoError(t, second.Start(t.Context()))
	if len(second.processes) != 1 {
		t.Errorf("got %d processes with a shared etcd, want 1", len(second.processes))
	}
	stored, err := first.Etcd().Get(t.Context(), "/registry/namespaces/default")
	if err != nil || stored.Count != 1 {
		t.Errorf("the shared etcd does not have the server's data: %v", err)
	}
	if err := second.Stop(context.WithoutCancel(t.Context())); err != nil {
		t.Error(err)
	}
}

func TestFailedStart(t *testing.T) {
	skipWithoutBinaries(t)
	checkTempCleanup(t)
	cluster := &Cluster{Args: []string{"--no-such-flag"}}
	err := cluster.Start(t.Context())
	if err == nil || !strings.Contains(err.Error(), "kube-apiserver exited: ") || !strings.Contains(err.Error(), "no-such-flag") {
		t.Errorf("got error %v, want one that reports kube-apiserver's exit and the unknown flag", err)
	}
	if len(cluster.processes) != 0 {
		t.Errorf("got %d running processes, want none", len(cluster.processes))
	}
}
