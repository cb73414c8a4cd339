// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crdparity

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

var program = flag.String("server", "", "A server that was built from testdata/server. By default, the test builds it.")

// server is one side of the comparison.
type server struct {
	url, kubeconfig, etcdPrefix string
	client                      *http.Client
}

// servers share one etcd, so that the test can read and write the stored objects of both.
type servers struct {
	oracle, pinnace server
	etcd            *clientv3.Client
	kubectl         string
	// gatewayAPI is the directory of that module.
	gatewayAPI string
}

func goCommand(t *testing.T, dir string, args ...string) string {
	t.Helper()
	var stderr bytes.Buffer
	command := exec.CommandContext(t.Context(), "go", args...)
	command.Dir, command.Stderr = dir, &stderr
	output, err := command.Output()
	if err != nil {
		t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, &stderr)
	}
	return strings.TrimSpace(string(output))
}

// buildServer generates and builds the server in a copy of this module.
func buildServer(t *testing.T) string {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/server")))
	for _, name := range []string{"go.mod", "go.sum"} {
		content, err := os.ReadFile(name)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	root, err := filepath.Abs("../..")
	require.NoError(t, err)
	t.Log("generating and building the server")
	goCommand(t, dir, "mod", "edit", "-replace=github.com/pinnace-io/pinnace="+root)
	goCommand(t, dir, "run", "github.com/pinnace-io/pinnace/cmd/registry-gen", "--all", "./pkg/apis/...")
	goCommand(t, dir, "build", "-ldflags=-s -w", "-o", "server", ".")
	return filepath.Join(dir, "server")
}

func start(t *testing.T, environment *envtest.Environment) {
	t.Helper()
	_, err := environment.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, environment.Stop(context.WithoutCancel(t.Context()))) })
}

func startServers(t *testing.T) *servers {
	if *program == "" {
		*program = buildServer(t)
	}
	cluster := &kube.Cluster{}
	require.NoError(t, cluster.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, cluster.Stop(context.WithoutCancel(t.Context()))) })
	environment := &envtest.Environment{Program: *program, Args: []string{"--etcd-servers=" + cluster.EtcdEndpoint(), "--etcd-prefix=/pinnace"}}
	start(t, environment)

	s := &servers{
		oracle: connect(t, cluster.Kubeconfig(), "/registry"), pinnace: connect(t, environment.KubeconfigPath, "/pinnace"),
		etcd: cluster.Etcd(), kubectl: cluster.Kubectl(), gatewayAPI: goCommand(t, ".", "list", "-m", "-f={{.Dir}}", "sigs.k8s.io/gateway-api"),
	}
	for _, file := range []string{s.gatewayAPI + "/config/crd/standard/gateway.networking.k8s.io_httproutes.yaml", "testdata/server/widgets.yaml"} {
		manifest, err := os.ReadFile(file)
		require.NoError(t, err)
		r := request{method: http.MethodPost, path: "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", contentType: "application/yaml"}
		if response := s.oracle.send(t, r, manifest); response.Code != http.StatusCreated {
			t.Fatalf("creating %s: %+v", file, response)
		}
	}
	for _, path := range []string{routes.path("v1", ""), widgets.path("v1", ""), "/openapi/v3/apis/" + routes.group + "/v1", "/openapi/v3/apis/" + widgets.group + "/v1"} {
		require.Eventually(t, func() error {
			if response := s.oracle.send(t, request{path: path}, nil); response.Code != http.StatusOK {
				return fmt.Errorf("%s: %+v", path, response)
			}
			return nil
		})
	}
	return s
}

func connect(t *testing.T, kubeconfig, etcdPrefix string) server {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	require.NoError(t, err)
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	return server{url: config.Host, kubeconfig: kubeconfig, etcdPrefix: etcdPrefix, client: client}
}

func (s server) send(t *testing.T, r request, body []byte) response {
	t.Helper()
	httpRequest, err := http.NewRequestWithContext(t.Context(), r.method, s.url+r.path+"?"+r.query, bytes.NewReader(body))
	require.NoError(t, err)
	httpRequest.Header.Set("Content-Type", r.contentType)
	httpRequest.Header.Set("Accept", r.accept)
	httpRequest.Header.Set("User-Agent", "crdparity")
	httpResponse, err := s.client.Do(httpRequest)
	require.NoError(t, err)
	content, err := io.ReadAll(httpResponse.Body)
	require.NoError(t, errors.Join(err, httpResponse.Body.Close()))
	return response{Code: httpResponse.StatusCode, Warnings: httpResponse.Header.Values("Warning"), Body: parse(t, content)}
}
