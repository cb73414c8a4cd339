// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/internal/testing/testserver/serverlog"
	"github.com/pinnace-io/pinnace/internal/version"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// output is a buffer that a test can read while a command writes to it.
type output struct {
	mu     sync.Mutex
	buffer bytes.Buffer
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.buffer.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.buffer.String()
}

func TestExecute(t *testing.T) {
	t.Parallel()
	taken, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = taken.Close() }) // not deferred, because the parallel subtests run after this function returns
	_, port, err := net.SplitHostPort(taken.Addr().String())
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	const smallQuota = "--etcd-quota-bytes=268435456" // the default gives a warning on a small disk
	tests := map[string]struct {
		args []string
		code int
		// stdout and stderr are regular expressions. An empty one means no output.
		stdout, stderr string
		// process is true if the command must run in a child process, because it configures process-wide logging.
		process bool
	}{
		"no command: help": {stdout: `(?s)^Pinnace is an etcd-backed .*\n\nUsage:\n  pinnace.*\n  standalone +Run a standalone.*\n  version +Print the versions`},
		"help":             {args: []string{"--help"}, stdout: `(?s)^Pinnace is an etcd-backed .*\n  standalone +Run a standalone`},
		"help of a command": {
			args: []string{"standalone", "--help-all"},
			stdout: `(?s)^Run a standalone .*\n\nUsage:\n  pinnace standalone \[flags\]\n\nExamples:\n.*\nStorage flags:\n.*--data-dir string .*\nServing flags:\n.*--secure-port int .*` +
				`\(default 7443\).*\nAudit flags:\n.*\nObservability flags:\n.*--profiling\[=true\|false\] .*\nLogs flags:\n.*-v, --v Level `,
		},
		"help by the help command":  {args: []string{"help", "standalone"}, stdout: `(?s)^Run a standalone .*\nCommon flags:\n.*--help-all`},
		"help with an invalid flag": {args: []string{"standalone", "--data-dir=", "-h"}, stdout: `^Run a standalone `},
		"help of another command":   {args: []string{"version", "--help"}, stdout: `(?s)^Print the versions .*-o, --output string`},
		"version": {
			args:   []string{"version"},
			stdout: `^pinnace     \S+\nkubernetes  \S+\netcd        \S+\ngo          go1\.\S+ \S+/\S+\n$`,
		},

		"an unknown command":           {args: []string{"swim"}, code: 2, stderr: `^error: unknown command "swim" for "pinnace"\nsee: pinnace --help\n$`},
		"an unknown flag":              {args: []string{"--odd"}, code: 2, stderr: `^error: unknown flag: --odd\nsee: pinnace --help\n$`},
		"an unknown flag of a command": {args: []string{"version", "--odd"}, code: 2, stderr: `^error: unknown flag: --odd\nsee: pinnace version --help\n$`},
		"an unknown format":            {args: []string{"version", "-o", "yaml"}, code: 2, stderr: `^error: --output "yaml" is not supported: use json, or omit it for text\nsee: pinnace version --help\n$`},
		"an unexpected argument": {
			args: []string{"version", "now"}, code: 2, stderr: `^error: unknown command "now" for "pinnace version"\nsee: pinnace version --help\n$`,
		},
		"all invalid flags are reported together": {
			args: []string{"standalone", "--data-dir=", "--etcd-keyfile=k", "--logging-format=xml"}, code: 2,
			stderr: `^error: --data-dir must not be empty\n` +
				`error: --etcd-keyfile requires --etcd-servers\n` +
				`error: --etcd-certfile and --etcd-keyfile must be set together\n` +
				`error: --logging-format: Invalid value: "xml": Unsupported log format\n` +
				`see: pinnace standalone --help\n$`,
		},
		"a port in use": {
			args: []string{"standalone", "--data-dir=" + t.TempDir(), "--secure-port=" + port, smallQuota}, code: 1,
			stderr:  `^error: 127\.0\.0\.1:` + port + ` is in use by another process: choose another --secure-port, or 0 for a free one\n$`,
			process: true,
		},
		"a data directory that is a file": {
			args: []string{"standalone", "--data-dir=" + file, "--secure-port=0"}, code: 1,
			stderr:  `^error: .*` + regexp.QuoteMeta(file) + `.*not a directory\n$`,
			process: true,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var stdout, stderr output
			var code int
			if test.process {
				code = startChild(t.Context(), t, modeExecute, test.args, &stdout, &stderr).wait(t)
			} else {
				code = Execute(t.Context(), test.args, &stdout, &stderr)
			}
			if code != test.code {
				t.Errorf("exit code is %d, want %d", code, test.code)
			}
			checkOutput(t, "stdout", stdout.String(), test.stdout)
			checkOutput(t, "stderr", stderr.String(), test.stderr)
		})
	}
}

func checkOutput(t *testing.T, stream, got, pattern string) {
	t.Helper()
	if pattern == "" {
		pattern = "^$"
	}
	if !regexp.MustCompile(pattern).MatchString(got) {
		t.Errorf("%s is %q, want a match of %q", stream, got, pattern)
	}
}

func TestVersionJSON(t *testing.T) {
	t.Parallel()
	var stdout, stderr output
	if code := Execute(t.Context(), []string{"version", "--output=json"}, &stdout, &stderr); code != 0 {
		t.Errorf("exit code is %d, want 0: %s", code, &stderr)
	}
	var got version.Info
	require.NoError(t, json.Unmarshal([]byte(stdout.String()), &got))
	if diff := cmp.Diff(version.Get(), got); diff != "" {
		t.Errorf("versions (-want +got):\n%s", diff)
	}
}

func TestPrintVersion(t *testing.T) {
	t.Parallel()
	info := version.Info{Pinnace: "v0.3.1", Commit: "0123abc", Kubernetes: "v1.37.2", Etcd: "v3.7.3", Go: "go1.26.0", Platform: "linux/arm64"}
	for name, test := range map[string]struct{ output, want string }{
		"text": {want: "pinnace     v0.3.1\nkubernetes  v1.37.2\netcd        v3.7.3\ngo          go1.26.0 linux/arm64\n"},
		"JSON": {
			output: "json",
			want: "{\n  \"pinnace\": \"v0.3.1\",\n  \"commit\": \"0123abc\",\n  \"kubernetes\": \"v1.37.2\",\n  \"etcd\": \"v3.7.3\",\n" +
				"  \"go\": \"go1.26.0\",\n  \"platform\": \"linux/arm64\"\n}\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var out bytes.Buffer
			cmd := &cobra.Command{}
			cmd.SetOut(&out)
			require.NoError(t, printVersion(cmd, versions{Info: info}, test.output))
			if out.String() != test.want {
				t.Errorf("got %s, want %s", out.String(), test.want)
			}
		})
	}
}

func TestUsageError(t *testing.T) {
	t.Parallel()
	cause := errors.New("odd")
	if err := fmt.Errorf("wrapped: %w", usageError{cause}); !isUsage(err) || !errors.Is(err, cause) {
		t.Errorf("%v is not recognized as a usage error, or does not wrap its cause", err)
	}
	if isUsage(cause) {
		t.Error("a plain error is recognized as a usage error")
	}
}

func awaitKubeconfig(t *testing.T, stdout, stderr *output) *rest.Config {
	t.Helper()
	named := regexp.MustCompile(`export KUBECONFIG=(.*)\n`)
	var match []string
	require.Poll(t, func() string {
		if match = named.FindStringSubmatch(stdout.String()); match == nil {
			return "the command did not become ready: " + stderr.String()
		}
		return ""
	})
	config, err := clientcmd.BuildConfigFromFlags("", match[1])
	require.NoError(t, err)
	return config
}

func newOptions(t *testing.T, dir string) options.CompletedOptions {
	t.Helper()
	o, err := options.NewStandalone()
	require.NoError(t, err)
	o.DataDir, o.SecureServing.BindPort = dir, 0
	completed, err := o.Complete()
	require.NoError(t, err)
	return completed
}

func TestRunStandalone(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	o := newOptions(t, dir)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var stdout output
	done := make(chan error, 1)
	go func() { done <- serverCommand{}.serve(ctx, o, &stdout) }()
	config := awaitKubeconfig(t, &stdout, &output{})
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	defer utilnet.CloseIdleConnectionsFor(client.Transport)
	response, err := client.Get(config.Host + "/api/v1/namespaces")
	require.NoError(t, err)
	_ = response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Errorf("admin request returned %s, want 200", response.Status)
	}
	cancel()
	select {
	case err := <-done:
		if err != nil {
			t.Errorf("the command returned %v, want no error", err)
		}
	case <-time.After(30 * time.Second):
		t.Fatal("timed out waiting for the command to return")
	}
	kubeconfig := filepath.Join(dir, "admin.kubeconfig")
	checkOutput(t, "stdout", stdout.String(), `^Pinnace is ready after \d+\.\d\d s, with etcd in `+regexp.QuoteMeta(dir)+`/etcd\.

  address     `+regexp.QuoteMeta(config.Host)+`
  kubeconfig  `+regexp.QuoteMeta(kubeconfig)+`

Try it, in another terminal:

  export KUBECONFIG=`+regexp.QuoteMeta(kubeconfig)+`
  kubectl api-resources
  kubectl get csr,daemonsets --all-namespaces

This server stores DaemonSets, but no pods run here\. They run in a cluster
\(docs/operations/daemonsets\.md\), and "pinnace test-cluster" simulates them\.
$`)
}

// Canceling the context at any point during startup must stop the server without an error.
func TestRunStandaloneCanceledDuringStartup(t *testing.T) {
	t.Parallel()
	require.Long(t)
	for after := range 12 {
		ctx, cancel := context.WithCancel(t.Context())
		if after == 0 {
			cancel()
		}
		time.AfterFunc(time.Duration(after)*30*time.Millisecond, cancel)
		var stdout output
		if err := (serverCommand{}).serve(ctx, newOptions(t, t.TempDir()), &stdout); err != nil {
			t.Errorf("canceled after %d ms: %v", after*30, err)
		}
		if after == 0 {
			checkOutput(t, "stdout", stdout.String(), "")
		}
	}
}

// If the kubeconfig cannot be written, the command fails and releases the data directory.
func TestRunStandaloneWithoutAKubeconfig(t *testing.T) {
	t.Parallel()
	require.Long(t)
	dir := t.TempDir()
	path := filepath.Join(dir, "admin.kubeconfig")
	require.NoError(t, os.MkdirAll(filepath.Join(path, "in-the-way"), 0o700))
	o := newOptions(t, dir)
	var stdout output
	for range 2 { // the second run proves that the lock was released
		if err := (serverCommand{}).serve(t.Context(), o, &stdout); err == nil || !strings.HasPrefix(err.Error(), "writing the admin kubeconfig: ") {
			t.Errorf("error is %v, want an error about writing the admin kubeconfig", err)
		}
	}
	checkOutput(t, "stdout", stdout.String(), "")
}

// By default the server logs only warnings and errors. With -v it also logs Info entries.
func TestStandalone(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		args   []string
		stderr string
	}{
		"quiet by default": {stderr: `^$`},
		"with a verbosity": {args: []string{"-v", "1"}, stderr: `(?m)^I\d{4} .*Serving securely on 127\.0\.0\.1:`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			args := append([]string{"standalone", "--data-dir=" + t.TempDir(), "--secure-port=0"}, test.args...)
			var stdout, stderr output
			child := startChild(t.Context(), t, modeExecute, args, &stdout, &stderr)
			awaitKubeconfig(t, &stdout, &stderr)
			require.NoError(t, child.Process.Signal(syscall.SIGTERM))
			if code := child.wait(t); code != 0 {
				t.Errorf("exit code is %d, want 0", code)
			}
			checkOutput(t, "stderr", serverlog.WithoutMachineWarnings(stderr.String()), test.stderr)
		})
	}
}

func TestQuietWriter(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		entry, want string
	}{
		"an informational entry":              {entry: "I1130 22:00:00.000000       1 file.go:1] \"It works\"\n"},
		"an informational entry of two lines": {entry: "I1130 22:00:00.000000       1 file.go:1] one\nW two\n"},
		"a warning":                           {entry: "W1130 22:00:00.000000       1 file.go:1] odd\n", want: "W1130 22:00:00.000000       1 file.go:1] odd\n"},
		"an error":                            {entry: "E1130 22:00:00.000000       1 file.go:1] bad\n", want: "E1130 22:00:00.000000       1 file.go:1] bad\n"},
		"a fatal error":                       {entry: "F1130 22:00:00.000000       1 file.go:1] end\n", want: "F1130 22:00:00.000000       1 file.go:1] end\n"},
		"progress":                            {entry: `I1130 file.go:1] "Imported" logger="progress"`, want: `I1130 file.go:1] "Imported" logger="progress"`},
		"nothing":                             {},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var out bytes.Buffer
			n, err := quietWriter{out: &out}.Write([]byte(test.entry))
			if err != nil || n != len(test.entry) {
				t.Errorf("wrote %d bytes of %d: %v", n, len(test.entry), err)
			}
			if out.String() != test.want {
				t.Errorf("got %q, want %q", out.String(), test.want)
			}
		})
	}
}

func TestApplyLogs(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		verbosity, want string
	}{
		"quiet by default": {verbosity: "0", want: `^W.* some warning\nE.* "some error" err="cause"\n$`},
		"verbose":          {verbosity: "2", want: `^I.* "some news"\nI.* "some detail"\nW.* some warning\nE.* "some error" err="cause"\n$`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var stdout, stderr output
			if code := startChild(t.Context(), t, modeLogs, []string{test.verbosity}, &stdout, &stderr).wait(t); code != 0 {
				t.Errorf("exit code is %d, want 0", code)
			}
			checkOutput(t, "stdout", stdout.String(), "")
			checkOutput(t, "stderr", stderr.String(), test.want)
		})
	}
}
