// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	certutil "k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// wantNoStart runs a standalone server, which must exit with an error that contains want.
func wantNoStart(t *testing.T, dir, want string, args ...string) {
	t.Helper()
	code, stderr := ts.RunFailing(t, append([]string{"standalone", "--data-dir=" + dir, "--secure-port=0"}, args...)...)
	if code != 1 || !strings.Contains(stderr, want) {
		t.Errorf("got exit code %d and %q, want 1 and %q", code, stderr, want)
	}
}

// refuseConfigMaps stores two webhooks that refuse with a message, and waits until they do. The server responds with one
// refusal, and logs the other.
func refuseConfigMaps(t *testing.T, p *ts.Process, message string) {
	t.Helper()
	webhook := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var review admissionv1.AdmissionReview
		if json.NewDecoder(r.Body).Decode(&review) == nil {
			review.Response = &admissionv1.AdmissionResponse{UID: review.Request.UID, Result: &metav1.Status{Message: message, Code: http.StatusForbidden}}
			w.Header().Set("Content-Type", ts.ContentJSON)
			_ = json.NewEncoder(w).Encode(review)
		}
	}))
	t.Cleanup(webhook.Close)
	ca, err := json.Marshal(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: webhook.Certificate().Raw}))
	require.NoError(t, err)
	fields := fmt.Sprintf(`clientConfig: {url: %q, caBundle: %s}, failurePolicy: Fail, sideEffects: None, admissionReviewVersions: [v1],
		rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps]}]`, webhook.URL, ca)
	ts.MustSend(t, ts.Request{
		Config: p.Config, Method: http.MethodPost, Path: "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
		Body: ts.FromYAML(t, fmt.Sprintf(`{metadata: {name: guard}, webhooks: [{name: a.example.com, %[1]s}, {name: b.example.com, %[1]s}]}`, fields)),
	}, http.StatusCreated)
	require.Eventually(t, func() error { return ts.DiffError(http.StatusForbidden, createConfigMap(t, p)) })
}

func createConfigMap(t *testing.T, p *ts.Process) int {
	t.Helper()
	return ts.Send(t, ts.Request{Config: p.Config, Method: http.MethodPost, Path: "/api/v1/namespaces/default/configmaps", Body: `{"metadata":{"generateName":"a"}}`}).Code
}

func TestStoredWebhookNeedsAnExplicitFlag(t *testing.T) {
	t.Parallel()
	require.Long(t)
	ts.SkipIfExternal(t, "the test starts the program")
	dir := t.TempDir()
	p := ts.StartProcess(t, dir, enableCustomResources)
	refuseConfigMaps(t, p, "no")
	require.NoError(t, p.Stop(t, syscall.SIGTERM))

	wantNoStart(t, dir, "the database has validatingwebhookconfigurations")
	p = ts.StartProcess(t, dir, enableCustomResources+"=false")
	require.NoError(t, ts.DiffError(http.StatusCreated, createConfigMap(t, p)))
}

func TestLogHasNoControlCharacters(t *testing.T) {
	t.Parallel()
	require.Long(t)
	ts.SkipIfExternal(t, "the test starts the program")
	p := ts.StartProcess(t, t.TempDir(), enableCustomResources)
	refuseConfigMaps(t, p, "Zoë\x1b[2J\u009b\r\nE0101 forged")
	require.NoError(t, p.Stop(t, syscall.SIGTERM))
	if log := p.Stderr.String(); strings.ContainsAny(log, "\x1b\u009b\r") || strings.Contains(log, "\nE0101 forged") || !strings.Contains(log, `Zoë\x1b[2J`) {
		t.Errorf("got the log %q, want the refusal with escapes", log)
	}
}

func TestClusterEtcdNeedsAnExplicitPrefix(t *testing.T) {
	t.Parallel()
	require.Long(t)
	ts.SkipIfExternal(t, "the test starts the program")
	assets, err := kube.Assets()
	if err != nil {
		t.Skip(err)
	}
	cluster := &kube.Cluster{Assets: assets}
	require.NoError(t, cluster.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, cluster.Stop(context.WithoutCancel(t.Context()))) })
	dir, servers := t.TempDir(), "--etcd-servers="+cluster.EtcdEndpoint()
	wantNoStart(t, dir, "holds a Kubernetes cluster", servers)
	ts.StartProcess(t, dir, servers, "--etcd-prefix=/pinnace")
}

func TestEtcdProxyIsRefused(t *testing.T) {
	t.Parallel()
	require.Long(t)
	ts.SkipIfExternal(t, "the test starts the program")
	assets, err := kube.Assets()
	if err != nil {
		t.Skip(err)
	}
	port, err := kube.HoldPort()
	require.NoError(t, err)
	defer port.Close()
	address := net.JoinHostPort("127.0.0.1", strconv.Itoa(port.Number))
	member := ts.StartEtcd(t).Endpoints()[0]
	proxy := exec.CommandContext(t.Context(), filepath.Join(assets, "etcd"), "grpc-proxy", "start",
		"--endpoints="+member, "--listen-addr="+address, "--advertise-client-url="+address, "--data-dir="+t.TempDir())
	require.NoError(t, proxy.Start())
	t.Cleanup(func() { _ = proxy.Wait() })

	dir := t.TempDir()
	wantNoStart(t, dir, "grpc-proxy", "--etcd-servers=http://"+address)
	p := ts.StartProcess(t, dir, "--etcd-servers="+member)
	ts.MustSend(t, ts.Request{Config: p.Config, Method: http.MethodGet, Path: "/api"}, http.StatusOK)
}

func TestTLSSettingsMustFitTheCertificate(t *testing.T) {
	t.Parallel()
	require.Long(t)
	ts.SkipIfExternal(t, "the test starts the program")
	const (
		rsaSuite   = "--tls-cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"
		ecdsaSuite = "--tls-cipher-suites=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"
	)
	certificate, key, err := certutil.GenerateSelfSignedCertKey("127.0.0.1", nil, nil)
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "rsa.pem")
	ts.WriteFile(t, file, string(certificate)+string(key))
	rsaCert, rsaKey := "--tls-cert-file="+file, "--tls-private-key-file="+file
	for name, test := range map[string]struct {
		args []string
		// want is empty if the server starts.
		want string
	}{
		"RSA suites, generated":   {[]string{rsaSuite}, "ECDSA key"},
		"ECDSA suites, RSA file":  {[]string{ecdsaSuite, rsaCert, rsaKey}, "RSA key"},
		"only a curve of TLS 1.3": {[]string{"--tls-curve-preferences=4588"}, "no TLS 1.2 client"},
		"RSA suites, ACME":        {[]string{rsaSuite, rsaCert, rsaKey, "--acme-url=https://localhost:8443", "--acme-address=127.0.0.1:8443"}, "--acme-url"},
		"RSA suites, RSA file":    {args: []string{rsaSuite, rsaCert, rsaKey}},
		"RSA suites, TLS 1.3":     {args: []string{rsaSuite, "--tls-min-version=VersionTLS13"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if test.want == "" {
				ts.StartProcess(t, t.TempDir(), test.args...)
			} else {
				wantNoStart(t, t.TempDir(), test.want, test.args...)
			}
		})
	}
}
