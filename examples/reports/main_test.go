// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

const reportsPath = "/apis/reports.example.com/v1/namespaces/default/reports"

// TestMain lets the test binary act as the server, which saves linking it.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "standalone" {
		main()
	}
	m.Run()
}

// process is a server in standalone mode, with a memory limit of 400 MiB.
type process struct {
	*exec.Cmd
	kubeconfig string
	config     *rest.Config
	client     *http.Client
}

func startProcess(t testing.TB, binary string, db *database, args ...string) *process {
	t.Helper()
	free, err := net.Listen("tcp", "127.0.0.1:0")
	noError(t, err)
	noError(t, free.Close())
	dir := t.TempDir()
	args = append([]string{
		"standalone", "--data-dir=" + dir, "--database-url=" + db.url,
		"--bind-address=127.0.0.1", fmt.Sprint("--secure-port=", free.Addr().(*net.TCPAddr).Port),
	}, args...)
	p := &process{Cmd: exec.Command(binary, args...), kubeconfig: filepath.Join(dir, "admin.kubeconfig")}
	p.Env, p.Stderr = append(os.Environ(), "GOMEMLIMIT=400MiB"), t.Output()
	noError(t, p.Start())
	t.Cleanup(p.kill)
	pollUntil(t, "the server has written its kubeconfig", func() bool {
		p.config, err = clientcmd.BuildConfigFromFlags("", p.kubeconfig)
		return err == nil
	})
	p.config.QPS = -1
	p.client, err = rest.HTTPClientFor(p.config)
	noError(t, err)
	p.await(t, "/readyz", "200 ")
	p.await(t, "/api/v1/namespaces/default", "200 ")
	return p
}

// kill ignores the errors for a process that has been killed.
func (p *process) kill() {
	_ = p.Process.Kill()
	_ = p.Wait()
}

// send returns the status code and the body, or the error.
func (p *process) send(t testing.TB, method, path, body string) string {
	request, err := http.NewRequestWithContext(t.Context(), method, p.config.Host+path, strings.NewReader(body))
	if err != nil {
		return err.Error()
	}
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response, err := p.client.Do(request)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%d %s", response.StatusCode, text)
}

func (p *process) expect(t testing.TB, method, path, body, want string) {
	t.Helper()
	if got := p.send(t, method, path, body); !strings.Contains(got, want) {
		t.Errorf("%s %s: got %.600s, want %s", method, path, got, want)
	}
}

func (p *process) await(t testing.TB, path, prefix string) {
	t.Helper()
	pollUntil(t, path+" returns "+prefix, func() bool { return strings.HasPrefix(p.send(t, "GET", path, ""), prefix) })
}
