// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"bytes"
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Kubectl runs kubectl against one server.
type Kubectl struct {
	binary, kubeconfig, home string
}

// Output is the exit code and output of a command.
type Output struct {
	Code           int
	Stdout, Stderr string
}

// NewKubectl returns a Kubectl with a default namespace and its own home directory. It uses $KUBECTL or the kubectl
// in PATH, and skips the test if there is neither.
func NewKubectl(t *testing.T, namespace string) Kubectl {
	t.Helper()
	return KubectlFor(t, shared.config, namespace)
}

// KubectlFor is like NewKubectl for another server or user.
func KubectlFor(t *testing.T, c *rest.Config, namespace string) Kubectl {
	t.Helper()
	binary := cmp.Or(os.Getenv("KUBECTL"), "kubectl")
	require.Kubectl(t, binary, require.OldestKubectl)
	home := t.TempDir()
	k := Kubectl{binary: binary, kubeconfig: filepath.Join(home, "kubeconfig"), home: home}
	config := clientcmdapi.Config{
		Clusters: map[string]*clientcmdapi.Cluster{"it": {
			Server: c.Host, CertificateAuthority: c.CAFile, CertificateAuthorityData: c.CAData, InsecureSkipTLSVerify: c.Insecure,
		}},
		AuthInfos: map[string]*clientcmdapi.AuthInfo{"it": {
			Token: c.BearerToken, ClientCertificate: c.CertFile, ClientCertificateData: c.CertData, ClientKey: c.KeyFile, ClientKeyData: c.KeyData,
		}},
		Contexts:       map[string]*clientcmdapi.Context{"it": {Cluster: "it", AuthInfo: "it", Namespace: namespace}},
		CurrentContext: "it",
	}
	require.NoError(t, clientcmd.WriteToFile(config, k.kubeconfig))
	return k
}

// Run runs kubectl and returns the result, whatever the exit code.
func (k Kubectl) Run(t *testing.T, stdin string, arguments ...string) Output {
	t.Helper()
	command := exec.CommandContext(t.Context(), k.binary, append([]string{"--kubeconfig", k.kubeconfig}, arguments...)...)
	command.Env = append(os.Environ(), "HOME="+k.home, "KUBECACHEDIR="+filepath.Join(k.home, "cache"))
	command.Stdin = strings.NewReader(stdin)
	var stdout, stderr bytes.Buffer
	command.Stdout, command.Stderr = &stdout, &stderr
	if err := command.Run(); err != nil && command.ProcessState == nil {
		t.Fatal(err)
	}
	return Output{command.ProcessState.ExitCode(), stdout.String(), stderr.String()}
}

// MustRun runs kubectl, which must succeed, and returns its standard output.
func (k Kubectl) MustRun(t *testing.T, stdin string, arguments ...string) string {
	t.Helper()
	out := k.Run(t, stdin, arguments...)
	if out.Code != 0 {
		t.Fatalf("kubectl %v: exit code %d\n%s%s", arguments, out.Code, out.Stdout, out.Stderr)
	}
	return out.Stdout
}

// WantError checks that kubectl exits with code 1 and prints text to standard error.
func (k Kubectl) WantError(t *testing.T, text string, arguments ...string) {
	t.Helper()
	if out := k.Run(t, "", arguments...); out.Code != 1 || !strings.Contains(out.Stderr, text) {
		t.Errorf("kubectl %v: exit code %d, want 1 and %q on stderr\n%s%s", arguments, out.Code, text, out.Stdout, out.Stderr)
	}
}

// WantOutput checks that kubectl succeeds and prints text to standard output.
func (k Kubectl) WantOutput(t *testing.T, text string, arguments ...string) {
	t.Helper()
	if out := k.MustRun(t, "", arguments...); !strings.Contains(out, text) {
		t.Errorf("kubectl %v: want %q in\n%s", arguments, text, out)
	}
}
