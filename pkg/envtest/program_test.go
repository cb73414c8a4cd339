// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"bufio"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func self(t *testing.T) string {
	t.Helper()
	path, err := os.Executable()
	require.NoError(t, err)
	return path
}

func TestProgram(t *testing.T) {
	require.Long(t)
	checkLeaks(t)
	dir := isolateTempDir(t)
	e := &Environment{Program: self(t), Args: []string{"--profiling"}, StartTimeout: testTimeout, StopTimeout: testTimeout}
	config, err := e.Start(t.Context())
	require.NoError(t, err)
	if names := namespaces(t, config); !slices.Contains(names, "kube-system") {
		t.Errorf("got namespaces %v, want them to include kube-system", names)
	}
	if want := filepath.Join(e.DataDir, "admin.kubeconfig"); e.KubeconfigPath != want {
		t.Errorf("the kubeconfig is %s, want %s", e.KubeconfigPath, want)
	}
	if _, err := e.AddUser("robot-17"); err != nil {
		t.Error(err)
	}
	for n := range 2 {
		if err := e.Stop(t.Context()); err != nil {
			t.Errorf("Stop %d: %v", n+1, err)
		}
	}
	checkGone(t, config)
	checkEmpty(t, dir)
}

func TestFailedProgram(t *testing.T) {
	program := self(t)
	unresponsiveEtcd, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer unresponsiveEtcd.Close()
	for name, test := range map[string]struct {
		environment Environment
		want        []string // substrings of the error
	}{
		"missing binary": {
			Environment{Program: "/nonexistent/pinnace"},
			[]string{"the server exited before becoming ready", "/nonexistent/pinnace standalone: fork/exec /nonexistent/pinnace: no such file or directory"},
		},
		"unknown flag": {
			Environment{Program: program, Args: []string{"--odd"}},
			[]string{"the server exited before becoming ready", program + " standalone: exit status 2\nerror: unknown flag: --odd\nsee: pinnace standalone --help"},
		},
		"startup timeout": {
			Environment{Program: program, Args: []string{"--etcd-servers=http://" + unresponsiveEtcd.Addr().String()}, StartTimeout: time.Second},
			[]string{program + " standalone is not ready: context deadline exceeded"},
		},
		"a data directory as a flag": {
			Environment{Program: program, Args: []string{"--data-dir", "/x"}},
			[]string{`parsing Args ["--data-dir" "/x"]: set DataDir instead of --data-dir`},
		},
		"Options with Program": {
			Environment{Program: program, Options: func(*options.Options) {}},
			[]string{"cannot use Options with Program; pass flags in Args instead"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			checkLeaks(t)
			dir := isolateTempDir(t)
			e := test.environment
			_, err := e.Start(t.Context())
			for _, part := range test.want {
				if err == nil || !strings.Contains(err.Error(), part) {
					t.Errorf("error is\n%v\nwant one with\n%s", err, part)
				}
			}
			checkEmpty(t, dir)
		})
	}
}

func TestProgramThatIgnoresSIGTERMIsKilled(t *testing.T) {
	checkLeaks(t)
	dir := isolateTempDir(t)
	program := filepath.Join(t.TempDir(), "ignores-sigterm")
	// The script ignores SIGTERM. Its ready message names a kubeconfig that does not exist, so Start fails and must kill it.
	script := "#!/bin/sh\ntrap '' TERM\nprintf '\\n  address  https://127.0.0.1:1\\n  kubeconfig  /nonexistent\\n'\nwhile :; do sleep 1; done\n"
	require.WriteProgram(t, program, []byte(script))
	e := &Environment{Program: program, StartTimeout: testTimeout, StopTimeout: time.Second}
	_, err := e.Start(t.Context())
	for _, part := range []string{"loading the admin kubeconfig", "ignores-sigterm standalone: signal: killed\naddress  https"} {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("error is\n%v\nwant one with %q", err, part)
		}
	}
	checkEmpty(t, dir)
}

// A test that is killed or times out cannot call Stop, so the subprocess must exit on its own.
func TestProgramDiesWithTheTest(t *testing.T) {
	require.Long(t)
	if runtime.GOOS != "linux" {
		t.Skip("not applicable: only Linux has Pdeathsig")
	}
	t.Parallel()
	test := exec.CommandContext(t.Context(), self(t), blockArg)
	test.Env = append(os.Environ(), "TMPDIR="+t.TempDir())
	test.Stderr = os.Stderr
	stdout, err := test.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, test.Start())
	line, readErr := bufio.NewReader(stdout).ReadString('\n')
	if err := test.Process.Kill(); err != nil {
		t.Error(err)
	}
	_ = test.Wait()
	if readErr != nil {
		t.Fatal(readErr)
	}
	address := strings.TrimPrefix(strings.TrimSpace(line), "https://")
	require.Until(t, "the subprocess to close "+address, func() bool {
		connection, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", address)
		if err == nil {
			_ = connection.Close()
		}
		return err != nil
	})
}
