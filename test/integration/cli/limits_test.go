// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"bytes"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestLimitsAndFormats(t *testing.T) {
	runWithServer(t, map[string]func(*testing.T, session){
		"output mode": testOutputMode, "large files": testLargeFiles, "key format": testKubeconfigKeyFormat,
		"user names": testUserNames, "unavailable": testTimeoutNamesTheReason, "full CSR": testFullCSR,
	})
}

func testOutputMode(t *testing.T, s session) {
	for _, line := range []string{"backup -", "kubeconfig admin"} {
		file, err := os.Create(s.path("output"))
		require.NoError(t, err)
		require.NoError(t, file.Chmod(0o644))
		var stderr bytes.Buffer
		code := app.Execute(t.Context(), append(strings.Fields(line), "--data-dir="+filepath.Dir(s.kubeconfig)), file, &stderr)
		info, err := file.Stat()
		require.NoError(t, errors.Join(err, file.Close()))
		if code != 0 || info.Size() == 0 || info.Mode() != 0o600 {
			t.Errorf("%s: exit code %d and %d bytes with mode %s, want mode 0600:\n%s", line, code, info.Size(), info.Mode(), &stderr)
		}
	}
}

func testLargeFiles(t *testing.T, s session) {
	const size = 16<<20 + 1
	s.ok("certificate request @web --dns=web.test --approve --pem", "Issued")
	const request = "certificate request --dns=a.test --approve "
	for _, test := range []struct{ file, line string }{
		{"a.crt", request + "@a"},
		{"b-ca.crt", request + "@b"},
		{"c.key", request + "@c"},
		{"d.pem", request + "@d --pem"},
		{"password", request + "@e --pkcs12-password-file=@password"},
		{"f.csr", "certificate request @f --csr=@f.csr"},
		{"g.crt", "certificate renew @g"},
		{"web.pem", "certificate renew @web --force --approve"},
		{"revoked", "certificate revoke @revoked"},
		{"chain", "ca import serving @chain"},
	} {
		path := s.path(test.file)
		require.NoError(t, errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, size)))
		t.Run(test.file, func(t *testing.T) {
			session{t, s.kubeconfig, s.dir}.fails(test.line, test.file+": file is larger than 16 MiB")
			if info, err := os.Stat(path); err != nil || info.Size() != size {
				t.Errorf("the file was replaced: %v", err)
			}
		})
	}
	session{t: t, dir: s.dir}.fails("kubeconfig renew @revoked", "file is larger than 16 MiB")

	ts.WriteFile(t, s.path("padded"), strings.Repeat("A comment\n", 100_000)+s.read("web.crt"))
	s.ok("certificate revoke @padded", "Revoked")
}

// The Java client fabric8 reads an ECDSA key only in SEC 1 form.
func testKubeconfigKeyFormat(t *testing.T, s session) {
	_, enroll := s.createToken("@enrolled", "--login=enid")
	s.machine().ok(enroll, "^Issued")
	s.newUser("cleo", "").authenticatesAs("cleo")
	s.newUser("rosa", "--key-type=rsa-2048").authenticatesAs("rosa")
	for file, want := range map[string]string{"enrolled": "EC PRIVATE KEY", "cleo.kubeconfig": "EC PRIVATE KEY", "rosa.kubeconfig": "PRIVATE KEY"} {
		config, err := clientcmd.RESTConfigFromKubeConfig([]byte(s.read(file)))
		require.NoError(t, err)
		if block, _ := pem.Decode(config.KeyData); block.Type != want {
			t.Errorf("%s has a %q, want %q", file, block.Type, want)
		}
	}
}

func testUserNames(t *testing.T, s session) {
	for _, name := range []string{"odd\x7f", "odd\x1b[2J", "odd\ttab", "odd\u0085", "odd\ufffe", "odd\xff"} {
		t.Run(fmt.Sprintf("%+q", name), func(t *testing.T) {
			s := session{t, s.kubeconfig, s.dir}
			const want = "must be UTF-8 text without control characters"
			s.start("kubeconfig create --approve", name).exits(exitUsage, want)
			s.start("kubeconfig create odd --approve --group", name+"x").exits(exitUsage, want)
			s.start("token create --login", name).exits(exitUsage, want)
		})
	}
	s.start("kubeconfig create odd --approve --group", "dev\nops").exits(exitUsage, "it has several lines")
	s.start("certificate request @odd --approve --dns", "odd.test\nwww.odd.test").exits(exitUsage, "it has several lines")
	s.ok("certificate list --name=odd", "^No certificates found")
	for _, name := range []string{"Zoë", "می\u200cنا", strings.Repeat("long", 20) + ":ada"} {
		s.newUser(name, "").authenticatesAs(name)
	}
}

func testTimeoutNamesTheReason(t *testing.T, s session) {
	for i, test := range []struct {
		line, path string
		code       int
	}{
		{"certificate request @web --dns=web.test --approve", "/apis", http.StatusServiceUnavailable},
		{"certificate request @web --dns=web.test --approve", "/certificateissuances", http.StatusServiceUnavailable},
		{"kubeconfig create una --approve", "/certificateissuances", http.StatusTooManyRequests},
		{"ca rotate urgent", "/certificateauthorities/urgent", http.StatusServiceUnavailable},
	} {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			refused := s.forSubtest(t).through(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
				if !strings.HasSuffix(r.URL.Path, test.path) {
					forward.ServeHTTP(w, r)
					return
				}
				w.Header().Set("Content-Type", "application/json")
				w.Header().Set("Retry-After", "600")
				w.WriteHeader(test.code)
				fmt.Fprintf(w, `{"apiVersion": "v1", "kind": "Status", "status": "Failure", "code": %d, "message": "etcd is resting"}`, test.code)
			})
			// On a busy machine, the time can run out before the request that the proxy refuses.
			require.Eventually(t, func() error {
				command := refused.start(test.line + " --timeout=2s")
				command.exits(exitFailure, "timed out after 2s")
				if text := command.text(); !strings.Contains(text, "etcd is resting") || strings.Contains(text, "context canceled") {
					return fmt.Errorf("the output lacks the server's reason, or has an internal one:\n%s", text)
				}
				return nil
			})
		})
	}
}

func testFullCSR(t *testing.T, s session) {
	csrs := kubernetes.NewForConfigOrDie(s.restConfig()).CertificatesV1().CertificateSigningRequests()
	const etcdLimit = 3 << 19
	for name, test := range map[string]struct {
		// free is what the approved CSR leaves of etcd's limit. A certificate needs about 650 bytes, and a condition 200.
		free        int
		wantState   string
		wantRecords int
	}{
		"full": {600, "Failed: the CSR has no room for its certificate", 0},
		"fits": {1000, "Issued", 1}, // once the server has dropped managedFields
	} {
		csr := gen.CSR(name, gen.Approved())
		csr.Spec.SignerName = "example.org/" + name
		conditions := csr.Status.Conditions
		csr, err := csrs.Create(t.Context(), csr, metav1.CreateOptions{})
		require.NoError(t, err)
		csr.Status.Conditions, csr.ManagedFields = conditions, nil
		const transactionBytes = 250
		csr.Status.Conditions[0].Message += strings.Repeat("x", etcdLimit-transactionBytes-csr.Size()-test.free)
		_, err = csrs.UpdateApproval(t.Context(), name, csr, metav1.UpdateOptions{})
		require.NoError(t, err)
		require.Eventually(t, func() error {
			csr, err := csrs.Get(t.Context(), name, metav1.GetOptions{})
			if err != nil {
				return err
			}
			state := "Approved"
			if last := csr.Status.Conditions[len(csr.Status.Conditions)-1]; last.Type == certificatesv1.CertificateFailed {
				state = "Failed: " + last.Message
			} else if len(csr.Status.Certificate) > 0 {
				state = "Issued"
			}
			return ts.DiffError(test.wantState, state[:min(len(state), len(test.wantState))])
		})
		if got := strings.Count(s.ok("certificate list --signer="+csr.Spec.SignerName, ""), "Valid"); got != test.wantRecords {
			t.Errorf("CSR %s has %d valid records, want %d", name, got, test.wantRecords)
		}
	}
}
