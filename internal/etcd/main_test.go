// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Tests that kill etcd, limit its file size or change its user re-execute the test binary with these variables.
const (
	childMode  = "PINNACE_ETCD_TEST_CHILD"
	childDir   = "PINNACE_ETCD_TEST_DIR"
	childLimit = "PINNACE_ETCD_TEST_FILE_LIMIT"
)

func TestMain(m *testing.M) {
	if mode := os.Getenv(childMode); mode != "" {
		syscall.Exit(runChild(mode)) // unlike os.Exit, this skips the coverage hooks, which write to stderr
	}
	os.Exit(m.Run())
}

// runChild starts etcd, prints "ready", and runs the given mode until stdin is closed.
func runChild(mode string) int {
	signal.Ignore(syscall.SIGXFSZ) // make writes beyond the file size limit fail instead of killing the process
	if mode == "limited start" {
		limitFileSize()
	}
	ctx := klog.NewContext(context.Background(), klog.Background())
	e, err := Start(ctx, EmbeddedConfig{DataDir: os.Getenv(childDir), LockTimeout: time.Second})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	fmt.Println("ready")
	switch mode {
	case "write":
		write(ctx, e)
	case "limited write":
		limitFileSize()
		write(ctx, e)
	}
	_, _ = io.Copy(io.Discard, os.Stdin)
	if err := e.Close(ctx); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	fmt.Println("closed")
	return 0
}

func limitFileSize() {
	limit, err := strconv.ParseUint(os.Getenv(childLimit), 10, 64)
	if err == nil {
		err = unix.Setrlimit(unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: limit, Max: unix.RLIM_INFINITY})
	}
	if err != nil {
		panic(err)
	}
}

// write stores numbered keys from several goroutines until the process exits, and prints each acknowledged number.
func write(ctx context.Context, e *Embedded) {
	var mu sync.Mutex
	next := time.Now().UnixNano() // start above the numbers written by any earlier child process
	value := strings.Repeat("v", 1000)
	for range 8 {
		go func() {
			for {
				mu.Lock()
				next++
				number := next
				mu.Unlock()
				if _, err := e.client.Put(ctx, fmt.Sprintf("/test/%d", number), value); err != nil {
					fmt.Fprintln(os.Stderr, "put:", err)
					return
				}
				mu.Lock()
				fmt.Println("stored", number)
				mu.Unlock()
			}
		}()
	}
}

type child struct {
	*exec.Cmd
	stdin  io.Closer
	lines  *bufio.Scanner
	stderr *bytes.Buffer
}

func startChild(t *testing.T, mode, dir string, change ...func(*exec.Cmd)) *child {
	t.Helper()
	c := &child{Cmd: exec.CommandContext(context.WithoutCancel(t.Context()), os.Args[0]), stderr: &bytes.Buffer{}}
	c.Env = append(os.Environ(), childMode+"="+mode, childDir+"="+dir)
	c.Stderr = c.stderr
	for _, f := range change {
		f(c.Cmd)
	}
	stdin, err := c.StdinPipe()
	require.NoError(t, err)
	c.stdin = stdin
	stdout, err := c.StdoutPipe()
	require.NoError(t, err)
	c.lines = bufio.NewScanner(stdout)
	require.NoError(t, c.Start())
	t.Cleanup(func() {
		_ = c.Process.Kill() // usually it has already exited
		_ = c.Wait()
	})
	return c
}

// fileLimit sets the child's maximum file size in the modes "limited start" and "limited write".
func fileLimit(bytes int) func(*exec.Cmd) {
	return func(c *exec.Cmd) { c.Env = append(c.Env, fmt.Sprintf("%s=%d", childLimit, bytes)) }
}

func (c *child) awaitReady(t *testing.T) {
	t.Helper()
	if !c.lines.Scan() || c.lines.Text() != "ready" {
		t.Fatalf("the child printed %q, want its ready message; stderr: %q", c.lines.Text(), c.stderr)
	}
}

const childTimeout = 2 * time.Minute

func (c *child) exitCode(t *testing.T) int {
	t.Helper()
	timeout := time.AfterFunc(childTimeout, func() { _ = c.Process.Kill() })
	defer timeout.Stop()
	for c.lines.Scan() {
		continue
	}
	var exit *exec.ExitError
	if err := c.Wait(); err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return c.ProcessState.ExitCode()
}

type syncBuffer struct {
	mu     sync.Mutex
	buffer bytes.Buffer
}

func (b *syncBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buffer.Write(p)
}

func (b *syncBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buffer.String()
}

// Errors returns the log lines of severity Error, which pinnace prints at the default verbosity.
func (b *syncBuffer) Errors() string {
	return strings.Join(regexp.MustCompile(`(?m)^E.*`).FindAllString(b.String(), -1), "\n")
}

func captureLogs(t *testing.T, verbosity int) (context.Context, *syncBuffer) {
	t.Helper()
	buffer := &syncBuffer{}
	return klog.NewContext(t.Context(), textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(buffer), textlogger.Verbosity(verbosity)))), buffer
}

func newDir(t testing.TB) string {
	t.Helper()
	return filepath.Join(t.TempDir(), "etcd")
}

func start(t testing.TB, change ...func(*EmbeddedConfig)) *Embedded {
	t.Helper()
	config := EmbeddedConfig{DataDir: newDir(t)}
	for _, f := range change {
		f(&config)
	}
	e, err := Start(t.Context(), config)
	require.NoError(t, err)
	t.Cleanup(func() { closeBackend(t, e) })
	return e
}

func inDir(dir string) func(*EmbeddedConfig) { return func(c *EmbeddedConfig) { c.DataDir = dir } }

func closeBackend(t testing.TB, b Backend) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), require.Timeout)
	defer cancel()
	if err := b.Close(ctx); err != nil {
		t.Error(err)
	}
}

// checkLeaks fails the test if a goroutine started after this call does not end after the test.
func checkLeaks(t *testing.T) {
	t.Helper()
	before := goroutines()
	t.Cleanup(func() {
		var leaked []string
		for deadline := time.Now().Add(require.Timeout); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
			leaked = leaked[:0]
			for id, stack := range goroutines() {
				if _, ok := before[id]; !ok {
					leaked = append(leaked, stack)
				}
			}
			if len(leaked) == 0 {
				return
			}
		}
		t.Errorf("%d goroutines leaked:\n%s", len(leaked), strings.Join(leaked, "\n\n"))
	})
}

func goroutines() map[string]string {
	buffer := make([]byte, 8<<20)
	stacks := map[string]string{}
	for n, stack := range strings.Split(string(buffer[:runtime.Stack(buffer, true)]), "\n\n") {
		id, _, _ := strings.Cut(stack, " [")
		if n > 0 && !strings.Contains(stack, "testing.(*T).Run(") {
			stacks[id] = stack
		}
	}
	return stacks
}

func wantError(t *testing.T, err error, format string, args ...any) {
	t.Helper()
	if want := fmt.Sprintf(format, args...); err == nil || err.Error() != want {
		t.Errorf("error:\n%v\nwant:\n%s", err, want)
	}
}

func writeFile(t *testing.T, path, content string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
	require.NoError(t, os.WriteFile(path, []byte(content), datadir.FileMode))
}
