// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"net/http"
	"strings"
	"syscall"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const wentBack = "etcd has gone back to an earlier revision"

func TestServerExitsIfEtcdGoesBack(t *testing.T) {
	t.Parallel()
	etcd := ts.StartEtcd(t)
	link := startLink(t, strings.TrimPrefix(etcd.Endpoints()[0], "http://"))
	s := startRestorableServer(t, "--etcd-servers=http://"+link.Addr().String(), "--shutdown-delay-duration=3s",
		"--token-auth-file="+writeFile(t, []byte("secret,carol,1,staff\n")))
	s.allow(t, "staff", rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"namespaces"}, Verbs: []string{"get"}})
	asCarol := func() error {
		return errorOf(connect(ts.WithToken(s.config, "secret")).get(t, "/api/v1/namespaces/default"))
	}
	restored := snapshotOf(t, etcd, false)()
	for range 200 {
		require.NoError(t, errorOf(etcd.Put(t.Context(), "lost", "")))
	}
	s.mustRevoke(t, s.issue(t, loginSigner, "ada")) // the server has then seen these revisions
	link.redirect(t, strings.TrimPrefix(restored, "--etcd-servers=http://"))

	// Not even the shutdown delay is served from the caches.
	require.Until(t, "a refusal", func() bool {
		err := asCarol()
		return apierrors.IsServiceUnavailable(err) && len(s.process.Exited) == 0
	})
	wantStatus(t, errorOf(s.get(t, "/readyz")), http.StatusServiceUnavailable, "")
	require.Until(t, "the server exits", func() bool { return len(s.process.Exited) > 0 })
	if err := <-s.process.Exited; err == nil {
		t.Error("the exit status is 0, so a service manager would not restart the server")
	}
	wantMessages(t, s.process.Stderr.String(), wentBack)

	s.start(t)
	s.succeeds(t, "certificate list", onHold)
	require.NoError(t, asCarol())
	bindings := s.kube.RbacV1().ClusterRoleBindings()
	list, err := bindings.List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	for _, binding := range list.Items {
		if strings.HasPrefix(binding.Name, "allow") {
			require.NoError(t, bindings.Delete(t.Context(), binding.Name, metav1.DeleteOptions{}))
		}
	}
	require.Until(t, "the user loses access", func() bool { return apierrors.IsForbidden(asCarol()) })
}

// Later writes bring etcd past the lost revisions, so the second never sees a low one.
func TestEveryReplicaExitsIfEtcdGoesBack(t *testing.T) {
	t.Parallel()
	etcd := ts.StartEtcd(t)
	link := startLink(t, strings.TrimPrefix(etcd.Endpoints()[0], "http://"))
	first := startRestorableServer(t, "--etcd-servers=http://"+link.Addr().String())
	second := first.newReplica(t)
	second.start(t)
	restored := strings.TrimPrefix(snapshotOf(t, etcd, false)(), "--etcd-servers=http://")
	require.NoError(t, second.process.Command.Process.Signal(syscall.SIGSTOP))
	for range 200 {
		require.NoError(t, errorOf(etcd.Put(t.Context(), "lost", "")))
	}
	first.mustRevoke(t, first.issue(t, loginSigner, "ada")) // it has then seen these revisions
	link.redirect(t, restored)
	require.Until(t, "the first replica exits", func() bool { return len(first.process.Exited) > 0 })

	client, err := clientv3.New(clientv3.Config{Endpoints: []string{restored}, Logger: zap.NewNop()})
	require.NoError(t, err)
	defer client.Close()
	for range 500 {
		require.NoError(t, errorOf(client.Put(t.Context(), "later", "")))
	}
	require.NoError(t, second.process.Command.Process.Signal(syscall.SIGCONT))
	require.Until(t, "the second replica exits", func() bool { return len(second.process.Exited) > 0 })
	if err := <-second.process.Exited; err == nil {
		t.Error("the exit status is 0, so a service manager would not restart the server")
	}
	wantMessages(t, second.process.Stderr.String(), wentBack)
}
