// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/internal/testing/testserver/serverlog"
)

func TestProcessLifecycle(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "data")
	p := ts.StartProcess(t, dir)
	for path, want := range map[string]os.FileMode{dir: 0o700, dir + "/admin.kubeconfig": 0o600, dir + "/pki/ca.key": 0o600, dir + "/etcd": 0o700} {
		info, err := os.Stat(path)
		require.NoError(t, err)
		if got := info.Mode().Perm(); got != want {
			t.Errorf("mode of %s is %o, want %o", path, got, want)
		}
	}
	require.NoError(t, p.CreateNamespace(t, "kept"))
	ca := p.Config.CAData
	if err := p.Stop(t, syscall.SIGTERM); err != nil {
		t.Errorf("the program exited with %v after SIGTERM: %s", err, p.Stderr)
	}
	if serverlog.WithoutMachineWarnings(p.Stderr.String()) != "" {
		t.Errorf("unexpected log output: %s", p.Stderr)
	}

	p = ts.StartProcess(t, dir)
	ts.MustSend(t, ts.Request{Config: p.Config, Method: http.MethodGet, Path: "/api/v1/namespaces/kept"})
	if !bytes.Equal(ca, p.Config.CAData) {
		t.Error("the second start generated another CA")
	}
	if err := p.Stop(t, os.Interrupt); err != nil {
		t.Errorf("the program exited with %v after SIGINT: %s", err, p.Stderr)
	}
}

func TestProcessShutdownClosesWatches(t *testing.T) {
	t.Parallel()
	p := ts.StartProcess(t, t.TempDir())
	watch := ts.Open(t, ts.Request{Config: p.Config, Method: http.MethodGet, Path: "/api/v1/namespaces?watch=true"})
	defer func() { _ = watch.Body.Close() }()
	ended := make(chan struct{})
	go func() {
		_, _ = io.Copy(io.Discard, watch.Body)
		close(ended)
	}()
	if err := p.Stop(t, syscall.SIGTERM); err != nil {
		t.Errorf("the program exited with %v: %s", err, p.Stderr)
	}
	select {
	case <-ended:
	case <-time.After(ts.Timeout):
		t.Error("the watch did not end with the program")
	}
	if serverlog.WithoutMachineWarnings(p.Stderr.String()) != "" {
		t.Errorf("unexpected log output at shutdown: %s", p.Stderr)
	}
}

func TestProcessKillKeepsAcknowledgedWrites(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	p := ts.StartProcess(t, dir)
	// Do the first write synchronously, because on a busy machine no background write may finish before the server is killed.
	require.NoError(t, p.CreateNamespace(t, "n0"))
	acknowledged := make(chan int, 1)
	go func() {
		count := 1
		for p.CreateNamespace(t, fmt.Sprintf("n%d", count)) == nil {
			count++
		}
		acknowledged <- count
	}()
	time.Sleep(300 * time.Millisecond)
	_ = p.Stop(t, syscall.SIGKILL)
	count := <-acknowledged
	p = ts.StartProcess(t, dir)
	list := ts.MustSend(t, ts.Request{Config: p.Config, Method: http.MethodGet, Path: "/api/v1/namespaces"})
	names := map[string]bool{}
	for i := range list.Field("items").([]any) {
		names[list.Text(fmt.Sprintf("items.%d.metadata.name", i))] = true
	}
	for i := range count {
		if !names[fmt.Sprintf("n%d", i)] {
			t.Errorf("namespace n%d, one of %d acknowledged creates, was lost", i, count)
		}
	}
}

func TestProcessKillDuringNamespaceDeletion(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	p := ts.StartProcess(t, dir)
	path, held := ts.NamespacePath("emptied"), ts.DaemonSetPath("emptied", "held")
	ts.MustSend(t, ts.Request{Config: p.Config, Method: http.MethodPost, Path: ts.NamespacesPath, Body: ts.Namespace(t, "emptied")}, http.StatusCreated)
	for _, object := range []map[string]any{ts.DaemonSet(t, "held", ts.Metadata("finalizers: [example.com/held]")), ts.DaemonSet(t, "free")} {
		ts.MustSend(t, ts.Request{Config: p.Config, Method: http.MethodPost, Path: ts.DaemonSetsPath("emptied"), Body: object}, http.StatusCreated)
	}
	ts.MustSend(t, ts.Request{Config: p.Config, Method: http.MethodDelete, Path: path}, http.StatusOK)
	require.Eventually(t, func() error { // wait until the deletion has started
		return ts.DiffError(http.StatusNotFound, ts.Send(t, ts.Request{Config: p.Config, Method: http.MethodGet, Path: ts.DaemonSetPath("emptied", "free")}).Code)
	})
	_ = p.Stop(t, syscall.SIGKILL)

	p = ts.StartProcess(t, dir)
	ts.MustSend(t, ts.Request{Config: p.Config, Method: http.MethodPatch, ContentType: ts.MergePatch, Path: held, Body: `{"metadata":{"finalizers":null}}`}, http.StatusOK)
	require.Eventually(t, func() error {
		return ts.DiffError(http.StatusNotFound, ts.Send(t, ts.Request{Config: p.Config, Method: http.MethodGet, Path: path}).Code)
	})
}

func TestProcessDataDirLocked(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts the program")
	etcd := "--etcd-servers=" + ts.StartEtcd(t).Endpoints()[0]
	external := []string{etcd}
	for name, test := range map[string]struct{ first, second []string }{
		"with embedded etcd":                {},
		"with an external etcd":             {first: external, second: external},
		"with external, then embedded etcd": {first: []string{etcd, "--etcd-prefix=/other"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			p := ts.StartProcess(t, dir, test.first...)
			code, stderr := ts.RunFailing(t, append([]string{"standalone", "--data-dir=" + dir, "--secure-port=0"}, test.second...)...)
			if code != 1 {
				t.Errorf("exit code is %d, want 1", code)
			}
			want := fmt.Sprintf("error: data directory %s is in use by process %d (", dir, p.Command.Process.Pid)
			if !strings.HasPrefix(stderr, want) || strings.Count(stderr, "\n") != 1 {
				t.Errorf("got %s, want one line that begins with %s", stderr, want)
			}
			ts.MustSend(t, ts.Request{Config: p.Config, Method: http.MethodGet, Path: "/readyz"})
		})
	}
}

func TestProcessStartupErrors(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	// Use Cleanup instead of defer, because the parallel subtests run after this function returns.
	t.Cleanup(func() { _ = listener.Close() })
	_, port, err := net.SplitHostPort(listener.Addr().String())
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	tests := map[string]struct {
		args []string
		code int
		// want has one regular expression for each line of standard error.
		want []string
	}{
		"the port is in use": {
			args: []string{"standalone", "--data-dir=" + t.TempDir(), "--secure-port=" + port}, code: 1,
			want: []string{`^error: 127\.0\.0\.1:` + port + ` is in use by another process: choose another --secure-port, or 0 for a free one$`},
		},
		"the data directory is below a file": {
			args: []string{"standalone", "--data-dir=" + file + "/data", "--secure-port=0"}, code: 1,
			want: []string{`^error: .*` + regexp.QuoteMeta(file) + `.*not a directory`},
		},
		"the data directory cannot be written": {
			args: []string{"standalone", "--data-dir=/proc/self/data", "--secure-port=0"}, code: 1,
			want: []string{`^error: .*/proc/self/data.*no such file or directory`},
		},
		"every bad flag is reported": {
			args: []string{"standalone", "--data-dir=", "--secure-port=70000", "--etcd-cafile=x", "--max-requests-inflight=-1"}, code: 2,
			want: []string{
				`^error: --data-dir must not be empty$`, `^error: --etcd-cafile requires --etcd-servers$`,
				`^error: --max-requests-inflight can not be negative value$`, `^error: --secure-port 70000 must be between 0 and 65535, inclusive; 0 picks a free port$`,
				`^see: pinnace standalone --help$`,
			},
		},
		"a value of the wrong type": {
			args: []string{"standalone", "--secure-port=x", "--data-dir=/x"}, code: 2,
			want: []string{
				`^error: invalid argument "x" for "--secure-port" flag: .*$`,
				`^see: pinnace standalone --help$`,
			},
		},
		"arguments": {
			args: []string{"standalone", "now"}, code: 2,
			want: []string{`^error: unexpected arguments: \["now"\]$`, `^see: pinnace standalone --help$`},
		},
		"an unknown command": {
			args: []string{"swim"}, code: 2,
			want: []string{`^error: unknown command "swim" for "pinnace"$`, `^see: pinnace --help$`},
		},
		"an unreachable external etcd": {
			args: []string{"standalone", "--data-dir=" + t.TempDir(), "--secure-port=0", "--etcd-servers=http://127.0.0.1:1", "--storage-initialization-timeout=2s"}, code: 1,
			want: []string{`^error: etcd at http://127\.0\.0\.1:1 is not ready: no response within 2s \(--storage-initialization-timeout\): .*connection refused`},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if strings.Contains(strings.Join(test.args, " "), "/proc/") {
				ts.SkipUnlessLinux(t, "/proc")
			}
			code, stderr := ts.RunFailing(t, test.args...)
			if code != test.code {
				t.Errorf("exit code is %d, want %d", code, test.code)
			}
			lines := strings.Split(strings.TrimSuffix(stderr, "\n"), "\n")
			if len(lines) != len(test.want) {
				t.Fatalf("got %d lines, want %d:\n%s", len(lines), len(test.want), stderr)
			}
			for i, pattern := range test.want {
				if matched, err := regexp.MatchString(pattern, lines[i]); err != nil || !matched {
					t.Errorf("line %d is %q, want a match of %s", i, lines[i], pattern)
				}
			}
		})
	}
}

func TestProcessAllowsPrivileged(t *testing.T) {
	t.Parallel()
	p := ts.StartProcess(t, t.TempDir(), "--allow-privileged")
	ts.MustSend(t, ts.Request{Config: p.Config, Method: http.MethodPost, Path: "/apis/apps/v1/namespaces/default/daemonsets", Body: map[string]any{
		"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": map[string]any{"name": "agent"},
		"spec": map[string]any{
			"selector": map[string]any{"matchLabels": map[string]any{"app": "x"}},
			"template": map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"app": "x"}},
				"spec": map[string]any{"containers": []any{map[string]any{
					"name": "c", "image": "img:1", "securityContext": map[string]any{"privileged": true},
				}}},
			},
		},
	}})
}

func TestProcessVersion(t *testing.T) {
	t.Parallel()
	out, err := exec.Command(ts.Binary(t), "version").Output()
	require.NoError(t, err)
	want := regexp.MustCompile(`^pinnace +\S+\nkubernetes +v1\.37\.4\netcd +v3\.7\.5\ngo +go1\.\S+ \S+/\S+\n$`)
	if !want.Match(out) {
		t.Errorf("got %s", out)
	}
}
