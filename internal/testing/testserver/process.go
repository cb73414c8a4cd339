// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Process is a running "pinnace standalone".
type Process struct {
	Command *exec.Cmd
	DataDir string

	Config *rest.Config
	Stderr *bytes.Buffer
	Exited chan error
}

// StartProcess runs "pinnace standalone" and waits until it is ready. The process is killed when the test ends.
func StartProcess(t *testing.T, dataDir string, args ...string) *Process {
	t.Helper()
	return StartBinary(t, Binary(t), dataDir, args...)
}

// StartBinary is like StartProcess for another build of pinnace.
func StartBinary(t *testing.T, program, dataDir string, args ...string) *Process {
	t.Helper()
	p := &Process{DataDir: dataDir, Stderr: &bytes.Buffer{}, Exited: make(chan error, 1)}
	p.Command = exec.Command(program, append([]string{"standalone", "--data-dir=" + dataDir, "--secure-port=0"}, args...)...)
	// The server's memory use depends on GOGC, which most runs raise.
	p.Command.Env = append(os.Environ(), "GOGC=")
	p.Command.Stderr = p.Stderr
	stdout, err := p.Command.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, p.Command.Start())
	t.Cleanup(func() { _ = p.Command.Process.Kill() })
	ready := make(chan string, 1)
	go func() {
		scanner := bufio.NewScanner(stdout)
		for scanner.Scan() {
			if kubeconfig, ok := strings.CutPrefix(strings.TrimSpace(scanner.Text()), "export KUBECONFIG="); ok {
				ready <- kubeconfig
			}
		}
		p.Exited <- p.Command.Wait()
	}()
	select {
	case kubeconfig := <-ready:
		if p.Config, err = clientcmd.BuildConfigFromFlags("", kubeconfig); err != nil {
			t.Fatal(err)
		}
		p.Config.QPS = -1
	case err := <-p.Exited:
		t.Fatalf("pinnace exited before it was ready: %v: %s", err, p.Stderr)
	case <-time.After(Timeout):
		t.Fatalf("pinnace was not ready within %s: %s", Timeout, p.Stderr)
	}
	return p
}

// Stop sends a signal, waits for the process to exit, and returns the result of Wait.
func (p *Process) Stop(t *testing.T, signal os.Signal) error {
	t.Helper()
	require.NoError(t, p.Command.Process.Signal(signal))
	select {
	case err := <-p.Exited:
		return err
	case <-time.After(Timeout):
		t.Fatalf("pinnace did not exit within %s of %s: %s", Timeout, signal, p.Stderr)
		return nil
	}
}

// CreateNamespace creates a Namespace. It never stops the test, so any goroutine may call it.
func (p *Process) CreateNamespace(t *testing.T, name string) error {
	t.Helper()
	client, err := rest.HTTPClientFor(p.Config)
	if err != nil {
		return err
	}
	body := fmt.Sprintf(`{"apiVersion":"v1","kind":"Namespace","metadata":{"name":%q}}`, name)
	response, err := client.Post(p.Config.Host+"/api/v1/namespaces", ContentJSON, strings.NewReader(body))
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusCreated {
		return fmt.Errorf("got %s", response.Status)
	}
	return nil
}

// RunFailing runs pinnace, which must fail within 15 seconds, and returns its exit code and standard error.
func RunFailing(t *testing.T, args ...string) (int, string) {
	t.Helper()
	binary := Binary(t) // this may build the binary, so call it before the timeout starts
	ctx, cancel := context.WithTimeout(t.Context(), Timeout)
	defer cancel()
	command := exec.CommandContext(ctx, binary, args...)
	var stderr bytes.Buffer
	command.Stderr = &stderr
	err := command.Run()
	if ctx.Err() != nil {
		t.Fatalf("%v did not end within 15 s: %s", args, &stderr)
	}
	var exit *exec.ExitError
	if !errors.As(err, &exit) {
		t.Fatalf("%v: got %v, want a failure: %s", args, err, &stderr)
	}
	return exit.ExitCode(), stderr.String()
}
