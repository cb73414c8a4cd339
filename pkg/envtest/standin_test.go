// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestStandIns starts the scripts of "pinnace setup-envtest" as controller-runtime's envtest does, from a process that is then
// killed. test/envtest has the tests with controller-runtime itself.
func TestStandIns(t *testing.T) {
	t.Parallel()
	require.Long(t)
	output, err := exec.Command(self(t), "setup-envtest", "--bin-dir="+filepath.Join(t.TempDir(), "it's $a dir")).Output()
	require.NoError(t, err)
	for flag, wantErr := range map[string]string{
		"--runtime-config=api/all=true": "", "--requested-version=1.34": "", "--cloud-provider=a": "unknown flag: --cloud-provider",
	} {
		t.Run(flag, func(t *testing.T) {
			t.Parallel()
			temp := t.TempDir()
			etcdDir, certDir := filepath.Join(temp, "k8s_test_framework_1"), filepath.Join(temp, "k8s_test_framework_2")
			config := writeEnvtestCerts(t, certDir)
			etcdPort, err := reservePort("127.0.0.1")
			require.NoError(t, err)
			port, err := reservePort("127.0.0.1")
			require.NoError(t, err)
			config.Host = "https://127.0.0.1:" + strconv.Itoa(port)
			etcdURL := "http://127.0.0.1:" + strconv.Itoa(etcdPort)

			suite := exec.Command("/bin/sh", "-c", `"$1/etcd" --data-dir="$2" --listen-client-urls=$4 & read -r line
				"$1/kube-apiserver" "$6" --cert-dir="$3" --client-ca-file="$3/ca.crt" --etcd-servers=$4 --secure-port=$5 \
					--authorization-mode=RBAC --disable-admission-plugins=ServiceAccount & read -r line`,
				"suite", strings.TrimSpace(string(output)), etcdDir, certDir, etcdURL, strconv.Itoa(port), flag)
			steps, err := suite.StdinPipe()
			require.NoError(t, err)
			// Both stand-ins inherit this pipe, so it reaches EOF when they have exited.
			exited, inherited, err := os.Pipe()
			require.NoError(t, err)
			defer exited.Close()
			suite.ExtraFiles = []*os.File{inherited}
			require.NoError(t, suite.Start())
			defer steps.Close()
			require.NoError(t, inherited.Close())
			awaitHealthy(t, &rest.Config{Host: etcdURL}, "/health")
			_, err = fmt.Fprintln(steps)
			require.NoError(t, err)
			awaitHealthy(t, config, "/healthz")

			_, err = kubernetes.NewForConfigOrDie(config).CoreV1().ServiceAccounts("default").List(t.Context(), metav1.ListOptions{})
			if (err != nil) != (wantErr != "") || (err != nil && !strings.Contains(err.Error(), wantErr)) {
				t.Errorf("got error %v, want %q", err, wantErr)
			}

			require.NoError(t, suite.Process.Kill())
			_ = suite.Wait() // reports the kill
			_, err = io.ReadAll(exited)
			require.NoError(t, err)
			checkEmpty(t, temp)
		})
	}
}

// writeEnvtestCerts writes the files that envtest puts in --cert-dir, and returns an admin client config without a host.
func writeEnvtestCerts(t *testing.T, dir string) *rest.Config {
	t.Helper()
	terms := servercerts.CertificateConfig{Name: "envtest", Names: []string{"127.0.0.1"}, NotAfter: metav1.Now().Add(userCertLifetime)}
	terms.NotBefore = terms.NotAfter.Add(-2 * userCertLifetime)
	ca, err := servercerts.NewCA(terms)
	require.NoError(t, err)
	serving, err := ca.IssueServing(terms)
	require.NoError(t, err)
	admin, err := ca.IssueClient("admin", []string{"system:masters"}, userCertLifetime)
	require.NoError(t, err)
	require.NoError(t, os.Mkdir(dir, 0o700))
	for name, content := range map[string][]byte{"ca.crt": ca.CertPEM, "apiserver.crt": serving.CertPEM, "apiserver.key": serving.KeyPEM} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	return &rest.Config{CAData: ca.CertPEM, CertData: admin.CertPEM, KeyData: admin.KeyPEM}
}

func awaitHealthy(t *testing.T, config *rest.Config, path string) {
	t.Helper()
	client := kubernetes.NewForConfigOrDie(config).RESTClient()
	require.Eventually(t, func() error {
		_, err := client.Get().AbsPath(path).DoRaw(t.Context())
		return err
	})
}
