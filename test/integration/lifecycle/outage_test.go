// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// TestEtcdQuorumLoss checks that requests fail with 503 after etcd loses quorum. Tests in internal/apiserver/storage use a fake
// clock to cover how soon requests fail, and other kinds of outage.
func TestEtcdQuorumLoss(t *testing.T) {
	t.Parallel()
	assets, err := kube.Assets()
	if err != nil {
		t.Skip(err)
	}
	etcd := &kube.Cluster{Assets: assets, Dir: t.TempDir(), EtcdOnly: true, EtcdMembers: 3}
	require.NoError(t, etcd.Start(t.Context()))
	// Stop returns an error because this test kills the etcd members, so ignore it.
	defer func() { _ = etcd.Stop(context.WithoutCancel(t.Context())) }()
	p := ts.StartProcess(t, t.TempDir(), "--etcd-servers="+etcd.EtcdEndpoint())
	wantSigning(t, p.Config) // the server now holds the leader Lease
	members := etcd.Processes()
	// Kill the last member too, because a graceful stop would wait for the members that were already killed.
	defer func() { _ = syscall.Kill(members[0], syscall.SIGKILL) }()
	for _, pid := range members[1:] {
		require.NoError(t, syscall.Kill(pid, syscall.SIGKILL))
	}
	client := separateClient(t, p.Config)
	require.Eventually(t, func() error {
		return expectStatus(t.Context(), client, http.StatusInternalServerError, http.MethodGet, p.Config.Host+"/readyz/etcd", "")
	})

	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	var requests sync.WaitGroup
	for _, r := range []struct{ method, path, body string }{
		{http.MethodGet, "/default", ""},
		{http.MethodGet, "", ""},
		{http.MethodGet, "?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true", ""},
		{http.MethodPost, "", `{"metadata": {"name": "new"}}`},
	} {
		requests.Go(func() {
			if err := expectStatus(ctx, client, http.StatusServiceUnavailable, r.method, p.Config.Host+"/api/v1/namespaces"+r.path, r.body); err != nil {
				t.Error(err)
			}
		})
	}
	requests.Wait()
	if err := p.Stop(t, syscall.SIGTERM); err != nil {
		t.Errorf("exited with %v: %s", err, p.Stderr)
	}
}

func namedPipe(t *testing.T) *os.File {
	t.Helper()
	path := filepath.Join(t.TempDir(), "pipe")
	require.NoError(t, syscall.Mkfifo(path, 0o600))
	pipe, err := os.OpenFile(path, os.O_RDWR, 0)
	require.NoError(t, err)
	t.Cleanup(func() { _ = pipe.Close() })
	return pipe
}

func TestShutdownWithBlockedAuditSink(t *testing.T) {
	t.Parallel()
	policy := filepath.Join(t.TempDir(), "policy.yaml")
	ts.WriteFile(t, policy, "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]\n")
	p := ts.StartProcess(t, t.TempDir(), "--audit-log-path="+namedPipe(t).Name(), "--audit-log-mode=batch", "--audit-policy-file="+policy)
	for range 10 { // enough output to fill the pipe buffer
		ts.MustSend(t, ts.Request{Config: p.Config, Method: http.MethodGet, Path: "/version?padding=" + strings.Repeat("x", 64<<10)})
	}
	if err := p.Stop(t, syscall.SIGTERM); err != nil || !strings.Contains(p.Stderr.String(), "buffered events are lost") {
		t.Errorf("exited with %v: %s", err, p.Stderr)
	}
}

func TestRequestsWithBlockedAuditSink(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "pipe")
	require.NoError(t, syscall.Mkfifo(path, 0o600))
	policy := filepath.Join(t.TempDir(), "policy.yaml")
	ts.WriteFile(t, policy, "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata, nonResourceURLs: [/version]}]\n")
	p := ts.StartProcess(t, t.TempDir(), "--audit-log-path="+path, "--audit-policy-file="+policy)
	get := func(path string) ts.Response {
		return ts.Send(t, ts.Request{Config: p.Config, Method: http.MethodGet, Path: path})
	}
	ts.WantCode(t, get("/version"), http.StatusOK)
	ts.WantCode(t, get("/readyz/audit-log"), http.StatusInternalServerError)
	ts.WantCode(t, get("/livez"), http.StatusOK)

	reader, err := os.OpenFile(path, os.O_RDWR, 0)
	require.NoError(t, err)
	defer reader.Close()
	if line, err := bufio.NewReader(reader).ReadString('\n'); !strings.Contains(line, "/version") {
		t.Errorf("the pending audit event was not written: read %q, %v", line, err)
	}
	require.Eventually(t, func() error { return ts.DiffError(http.StatusOK, get("/readyz").Code) })
}

func TestLogReaderExits(t *testing.T) {
	t.Parallel()
	pipe := namedPipe(t)
	go func() { _, _ = io.Copy(io.Discard, pipe) }()
	p := startAfter(t, fmt.Sprintf("exec 2>%q", pipe.Name()), "-v=3") // logs every request
	require.NoError(t, pipe.Close())
	wantSigning(t, p.Config)
	if err := p.Stop(t, syscall.SIGTERM); err != nil {
		t.Errorf("exited with %v", err)
	}
}
