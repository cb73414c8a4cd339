// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// kubeconfigOf returns a kubeconfig for a fake kube-apiserver with the given response for each path. Other paths return 403.
func kubeconfigOf(t *testing.T, responses map[string]string) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		response, found := responses[r.URL.Path]
		if !found {
			w.WriteHeader(http.StatusForbidden)
			response = `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Forbidden","message":"you cannot","code":403}`
		}
		_, _ = w.Write([]byte(response))
	}))
	t.Cleanup(server.Close)
	path := filepath.Join(t.TempDir(), "kubeconfig")
	if err := clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{"fake": {Server: server.URL}},
		Contexts:       map[string]*clientcmdapi.Context{"fake": {Cluster: "fake"}},
		CurrentContext: "fake",
	}, path); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestDoctor(t *testing.T) {
	t.Parallel()
	const (
		version     = "/version"
		apiServices = "/apis/apiregistration.k8s.io/v1/apiservices"
	)
	const some = `{"items":[{"metadata":{"name":"v1.apps"},"spec":{"group":"apps","version":"v1"}}]}`
	quiet := kubeconfigOf(t, map[string]string{version: `{"gitVersion":"v1.37.2"}`})
	faulty := kubeconfigOf(t, map[string]string{version: `{"gitVersion":"v1.37.2"}`, apiServices: some})
	for name, test := range map[string]struct {
		args           []string
		code           int
		stdout, stderr string
	}{
		"help": {args: []string{"--help"}, stdout: `(?s)^Diagnose an aggregated .*\n    list    apiservices.*--kubeconfig string .*--service string .*\(default "pinnace-system/pinnace"\)`},
		"nothing found": {
			args:   []string{"--kubeconfig=" + quiet},
			stdout: `^ok       cluster       kube-apiserver v1\.37\.2 is reachable\n(skipped  \S+ +you cannot\n){17}\nno problems, 17 checks skipped\n$`,
		},
		"a problem": {
			args: []string{"--kubeconfig=" + faulty}, code: 1,
			stdout: `(?s)\nproblem  registration  there is no APIService v1\.certificates\.k8s\.io, .*\n\n$`,
			stderr: `^error: 1 problem, 6 checks skipped\n$`,
		},
		"a problem, as JSON": {
			args: []string{"--kubeconfig=" + faulty, "--output=json"}, code: 1, stdout: `(?s)^\{\n  "service": .*\}\n$`, stderr: `^error: 1 problem, 6 checks skipped\n$`,
		},
		"missing context": {args: []string{"--kubeconfig=" + quiet, "--context=other"}, code: 2, stderr: `^error: .*context.*other`},
		"missing kubeconfig": {
			args: []string{"--kubeconfig=/missing"}, code: 2, stderr: `^error: .*/missing.*\nsee: pinnace doctor --help\n$`,
		},
		"invalid flags": {
			args: []string{"--service=pinnace", "--output=yaml", "--timeout=0s"}, code: 2,
			stderr: `^error: --service "pinnace" must be a namespace and a name, such as pinnace-system/pinnace\n` +
				`error: --output "yaml" is not supported: use json, or omit it for text\n` +
				`error: --timeout 0s must be greater than 0\nsee: pinnace doctor --help\n$`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var stdout, stderr output
			if code := Execute(t.Context(), append([]string{"doctor"}, test.args...), &stdout, &stderr); code != test.code {
				t.Errorf("exit code is %d, want %d", code, test.code)
			}
			checkOutput(t, "stdout", stdout.String(), test.stdout)
			checkOutput(t, "stderr", stderr.String(), test.stderr)
		})
	}
}

func TestDoctorJSON(t *testing.T) {
	t.Parallel()
	var stdout, stderr output
	kubeconfig := kubeconfigOf(t, nil)
	if code := Execute(t.Context(), []string{"doctor", "--kubeconfig=" + kubeconfig, "-o", "json"}, &stdout, &stderr); code != 1 {
		t.Errorf("exit code is %d, want 1", code)
	}
	var got doctor.Report
	require.NoError(t, json.Unmarshal([]byte(stdout.String()), &got))
	if got.Service != "pinnace-system/pinnace" || got.Problems != 1 || len(got.Findings) != 1 || !strings.Contains(got.Findings[0].Message, "you cannot") {
		t.Errorf("report = %+v, want one permission problem for pinnace-system/pinnace", got)
	}
}
