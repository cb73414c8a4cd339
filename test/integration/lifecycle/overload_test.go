// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"golang.org/x/sync/errgroup"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// separateClient returns a client that shares no connection with others.
func separateClient(t *testing.T, config *rest.Config, protocols ...string) *http.Client {
	t.Helper()
	config = rest.CopyConfig(config)
	config.Dial, config.NextProtos, config.DisableCompression = (&net.Dialer{}).DialContext, protocols, true
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	return client
}

// expectStatus sends a request and discards the response. Any goroutine may call it.
func expectStatus(ctx context.Context, client *http.Client, want int, method, url, body string) error {
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != want {
		return fmt.Errorf("%s %s: got %s, want %d", method, url, response.Status, want)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return err
}

func wantSigning(t *testing.T, config *rest.Config) {
	t.Helper()
	name := ts.UniqueName("csr")
	csr := ts.CSR(t, name, gen.WithRequest(ts.CertificateRequest(t)),
		gen.WithSigner(certificatesv1.KubeAPIServerClientSignerName), gen.WithUsages(certificatesv1.UsageClientAuth))
	ts.MustSend(t, ts.Request{Config: config, Method: http.MethodPost, Path: ts.CSRsPath, Body: csr})
	approval := ts.Patch(ts.MergePatch, ts.CSRPath(name, "approval"), ts.WithConditions(ts.Condition("Approved")))
	approval.Config = config
	ts.MustSend(t, approval)
	require.Eventually(t, func() error {
		if got := ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: ts.CSRPath(name)}); got.Field("status.certificate") == nil {
			return fmt.Errorf("no certificate: %s", got.Raw)
		}
		return nil
	})
}

// startAfter runs the given shell command, and then starts pinnace from the same shell.
func startAfter(t *testing.T, setup string, args ...string) *ts.Process {
	t.Helper()
	script := filepath.Join(t.TempDir(), "pinnace")
	content := fmt.Appendf(nil, "#!/bin/sh -e\n%s\nexec %q \"$@\"\n", setup, ts.Binary(t))
	require.WriteProgram(t, script, content)
	return ts.StartBinary(t, script, t.TempDir(), args...)
}

// This test is not parallel, because it saturates the CPUs.
func TestListFloodDoesNotStarveOthers(t *testing.T) {
	tokens := filepath.Join(t.TempDir(), "tokens.csv")
	ts.WriteFile(t, tokens, "busy-token,busy,1,team\nalice-token,alice,2,team\n")
	p := ts.StartProcess(t, t.TempDir(), "--token-auth-file="+tokens)
	ts.MustSend(t, ts.Request{
		Config: p.Config, Method: http.MethodPost, Path: "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
		Body: ts.FromYAML(t, `{metadata: {name: team}, roleRef: {kind: ClusterRole, name: cluster-admin}, subjects: [{kind: Group, name: team}]}`),
	})
	alice, anonymous := ts.WithToken(p.Config, "alice-token"), rest.AnonymousClientConfig(p.Config)
	busy, path := separateClient(t, ts.WithToken(p.Config, "busy-token")), ts.DaemonSetsPath("default")
	list := func(ctx context.Context) error {
		return expectStatus(ctx, busy, http.StatusOK, http.MethodGet, p.Config.Host+path, "")
	}
	require.Eventually(t, func() error { return list(t.Context()) })
	var creators errgroup.Group
	creators.SetLimit(50)
	for i := range 1000 {
		creators.Go(func() error {
			return expectStatus(t.Context(), busy, http.StatusCreated, http.MethodPost, p.Config.Host+path, fmt.Sprintf(
				`{"metadata": {"name": "ds-%d"}, "spec": {"selector": {"matchLabels": {"a": "b"}},
				"template": {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "i"}]}}}}`, i))
		})
	}
	require.NoError(t, creators.Wait())

	ctx, cancel := context.WithCancel(t.Context())
	var flood sync.WaitGroup
	defer flood.Wait()
	defer cancel()
	var client *http.Client
	for i := range 600 {
		if i%100 == 0 { // a connection allows at most 100 streams
			client = separateClient(t, ts.WithToken(p.Config, "busy-token"))
			if err := expectStatus(ctx, client, http.StatusOK, http.MethodGet, p.Config.Host+"/livez?exclude=etcd", ""); err != nil {
				t.Error(err)
			}
		}
		own := client
		flood.Go(func() {
			for ctx.Err() == nil {
				_ = expectStatus(ctx, own, http.StatusOK, http.MethodGet, p.Config.Host+path, "") // the busy user may be throttled
			}
		})
	}
	var requests errgroup.Group
	requests.SetLimit(10)
	aliceClient, probeClient := separateClient(t, alice), separateClient(t, anonymous)
	for range 50 {
		requests.Go(func() error {
			return errors.Join(
				expectStatus(ctx, aliceClient, http.StatusOK, http.MethodGet, p.Config.Host+path+"/ds-0", ""),
				// Exclude the etcd check, because it can time out on a slow machine.
				expectStatus(ctx, probeClient, http.StatusOK, http.MethodGet, p.Config.Host+"/livez?exclude=etcd", ""))
		})
	}
	require.NoError(t, requests.Wait())
	listed := ts.MustSend(t, ts.Request{Config: alice, Method: http.MethodGet, Path: path + "?resourceVersion=0"})
	if level := listed.Header.Get("X-Kubernetes-PF-PriorityLevel-UID"); level != "lists" {
		t.Errorf("the priority level of a LIST is %q", level)
	}
	ts.StartWatch(t, ts.Request{Config: alice, Method: http.MethodGet, Path: "/api/v1/namespaces?watch=true"}).Next(t)
	wantSigning(t, alice)
}

func TestUnreadListLosesItsSeats(t *testing.T) {
	t.Parallel()
	// These flags allow one list request at a time, and let other list requests wait in the queue for up to a minute.
	p := ts.StartProcess(t, t.TempDir(), "--max-requests-inflight=10", "--request-timeout=4m", "--controllers=")
	path := ts.RevisionsPath("default")
	ts.MustSend(t, ts.Request{
		Config: p.Config, Method: http.MethodPost, Path: "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
		Body: ts.FromYAML(t, `{metadata: {name: team}, roleRef: {kind: ClusterRole, name: cluster-admin}, subjects: [{kind: Group, name: team}]}`),
	})
	as := func(name string) *rest.Config {
		config := rest.CopyConfig(p.Config)
		config.Impersonate = rest.ImpersonationConfig{UserName: name, Groups: []string{"team"}}
		return config
	}
	require.Eventually(t, func() error {
		return expectStatus(t.Context(), separateClient(t, as("alice")), http.StatusOK, http.MethodGet, p.Config.Host+path, "")
	})
	admin := separateClient(t, p.Config)
	for i := range 16 { // make the list response too large for the socket buffers and the HTTP/2 flow control window
		body := fmt.Sprintf(`{"metadata": {"name": "r%d"}, "data": {"a": "%s"}}`, i, strings.Repeat("x", 1<<20))
		require.NoError(t, expectStatus(t.Context(), admin, http.StatusCreated, http.MethodPost, p.Config.Host+path, body))
	}
	for _, protocols := range [][]string{{"http/1.1"}, {"h2"}} {
		unread, err := separateClient(t, as("busy"), protocols...).Get(p.Config.Host + path)
		require.NoError(t, err)
		defer unread.Body.Close()
		for query, want := range map[string]string{"?fieldSelector=metadata.name%3Ddefault": "reads", "": "lists"} {
			listed := ts.MustSend(t, ts.Request{Config: as("alice"), Method: http.MethodGet, Path: "/api/v1/namespaces" + query})
			if level := listed.Header.Get("X-Kubernetes-PF-PriorityLevel-UID"); level != want {
				t.Errorf("the priority level of LIST %q is %q, want %q", query, level, want)
			}
		}
		if _, err := io.Copy(io.Discard, unread.Body); err == nil {
			t.Errorf("%s: the aborted response looks complete", unread.Proto)
		}
	}
}

func TestOpenFileLimit(t *testing.T) {
	t.Parallel()
	ts.SkipUnlessLinux(t, "/proc")
	const (
		limit   = 256
		reserve = 32
	)
	p := startAfter(t, fmt.Sprint("ulimit -n ", limit))
	established := &rest.Config{Host: p.Config.Host, Transport: separateClient(t, p.Config).Transport}
	wantSigning(t, established)
	client := separateClient(t, p.Config, "http/1.1")
	var open []io.Closer
	closeAll := func() {
		for _, c := range open {
			_ = c.Close()
		}
	}
	defer closeAll()
	for {
		response, err := client.Get(p.Config.Host + "/api/v1/namespaces?watch=true") //nolint:bodyclose // closeAll closes it
		require.NoError(t, err)
		open = append(open, response.Body)
		if response.StatusCode == http.StatusTooManyRequests && response.Close && len(open) > limit/4 {
			break
		}
		if response.StatusCode != http.StatusOK || len(open) > limit-2*reserve {
			t.Fatalf("watch %d got %s", len(open), response.Status)
		}
	}
	probe := separateClient(t, rest.AnonymousClientConfig(p.Config))
	if err := expectStatus(t.Context(), probe, http.StatusOK, http.MethodGet, p.Config.Host+"/livez?exclude=etcd", ""); err != nil {
		t.Error(err)
	}
	wantSigning(t, established)

	// Idle connections can exhaust the file descriptors reserved for probes, but not the descriptors reserved for opening files.
	var last net.Conn
	for range limit {
		var err error
		if last, err = net.Dial("tcp", strings.TrimPrefix(p.Config.Host, "https://")); err != nil {
			t.Fatal(err)
		}
		open = append(open, last)
	}
	_, _ = last.Read(make([]byte, 1)) // Read blocks until the server has closed the last connection
	files, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", p.Command.Process.Pid))
	if err != nil || len(files) > limit-reserve/2 {
		t.Errorf("%d of %d files are open: %v", len(files), limit, err)
	}

	closeAll()
	require.Eventually(t, func() error {
		return expectStatus(t.Context(), client, http.StatusOK, http.MethodGet, p.Config.Host+"/version", "")
	})
	if err := p.Stop(t, syscall.SIGTERM); err != nil || !strings.Contains(p.Stderr.String(), "near the open file limit") {
		t.Errorf("exited with %v: %s", err, p.Stderr)
	}
}
