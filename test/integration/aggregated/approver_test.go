// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"bytes"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// wantCommand runs a pinnace command line, checks its exit code and its output, and returns the output.
func wantCommand(t *testing.T, kubeconfig string, code int, line, pattern string) string {
	t.Helper()
	var stdout, stderr bytes.Buffer
	got := app.Execute(t.Context(), append(strings.Fields(line), "--kubeconfig="+kubeconfig), &stdout, &stderr)
	text := ts.WithoutProgress(stderr.String()) + stdout.String()
	if got != code || !regexp.MustCompile("(?s)"+pattern).MatchString(text) {
		t.Errorf("%s: exit code is %d, want %d and a match of %q:\n%s", line, got, code, pattern, text)
	}
	return text
}

func TestApproveRenamedCSR(t *testing.T) {
	t.Parallel()
	needCluster(t)
	name, home, kubeconfig := unique(t), t.TempDir(), shared.cluster.Kubeconfig()
	submit := func(group, commonName string) {
		request, _ := pemRequest(t, commonName)
		post(t, "/apis/"+group+"/v1/certificatesigningrequests", fmt.Sprintf(
			"{metadata: {name: %s}, spec: {signerName: example.com/manual, usages: [client auth], expirationSeconds: 5400, request: %s}}",
			name, base64.StdEncoding.EncodeToString(request)))
	}
	submit(certificatesv1.GroupName, "native")
	wantCommand(t, kubeconfig, 1, "certificate approve pcsr/"+name, "not found in "+renamedCertificates)
	submit(renamedCertificates, "renamed")
	wantCommand(t, kubeconfig, 0, "certificate approve pcsr/"+name,
		"in "+renamedCertificates+"\n.*Subject +CN=renamed.*Lifetime +1h30m.*"+renamedCertificates+"/"+name+" approved")
	for short, want := range map[string]string{"pcsr": " Approved +CN=renamed ", "csr": " Pending"} {
		if got := kubectl(t, home, "", "get", short, name, "-o", "wide"); !regexp.MustCompile("(?s)^NAME.*" + want).MatchString(got) {
			t.Errorf("kubectl get %s printed this, want no warning and a match of %q:\n%s", short, want, got)
		}
	}
}

func TestRevokePodCertificate(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	needCluster(t)
	files, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: filepath.Join(t.TempDir(), "pki")})
	require.NoError(t, err)
	flag := signersFlag(t, fmt.Sprintf(`
authorities: [{name: web}, {name: pods, certificateFile: %q, keyFile: %q}]
signers: [{signerName: example.com/web, authority: web}]
podSigners: [{signerName: example.com/pods, trustDomain: example.com, authority: pods}]`,
		writeSignersFile(t, string(files.CA.CertPEM)), writeSignersFile(t, string(files.CA.KeyPEM))))
	cluster, server, err := start(t.Context(), nil, "--api-group-suffix=example.test", flag)
	require.NoError(t, err)
	t.Cleanup(func() {
		if err := stop(cleanupContext(t), cluster, server); err != nil {
			t.Error(err)
		}
	})
	kubeconfig, file := cluster.Kubeconfig(), filepath.Join(t.TempDir(), "tls.pem")
	require.Eventually(t, func() error {
		var out bytes.Buffer
		if app.Execute(t.Context(), []string{"ca", "bundle", "example.com/web", "--kubeconfig=" + kubeconfig}, &out, &out) != 0 {
			return fmt.Errorf("the CAs are not published: %s", &out)
		}
		return nil
	})
	ts.WriteFile(t, file, string(signForPod(t, strings.TrimPrefix(flag, "--signers-config="))))

	const advice = `peers do not check.*Delete the pod.*kubectl get pods --namespace=shop --field-selector=spec.serviceAccountName=web`
	wantCommand(t, kubeconfig, 0, "certificate revoke "+file, advice+".*Revoked certificate")
	wantCommand(t, kubeconfig, 0, "certificate revoke "+file, advice+".*already revoked")
	wantCommand(t, kubeconfig, 0, "certificate list --state=revoked --signer=example.com/pods",
		`^SERIAL[^\n]*\n\w+ +<none> +URI:spiffe://example.com/ns/shop/sa/web +example.com/pods [^\n]*Z +Revoked\n$`)
	wantCommand(t, kubeconfig, 0, "certificate revoke 0123456789abcdef --authority=pods", "delete the pod")

	// A certificate from a CSR can have the same kind of name.
	mesh := filepath.Join(t.TempDir(), "mesh")
	wantCommand(t, kubeconfig, 0, "certificate request "+mesh+" --uri=spiffe://example.com/ns/shop/sa/web --signer=example.com/web --approve", "Issued")
	if text := wantCommand(t, kubeconfig, 0, "certificate revoke "+mesh+".crt", "Revoked certificate"); strings.Contains(text, "the pod") {
		t.Errorf("the command took a certificate with a record for a pod's:\n%s", text)
	}
}

// signForPod returns what the first pod signer of a configuration file issues to the service account shop/web.
func signForPod(t *testing.T, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	config, err := signers.Read(content)
	require.NoError(t, err)
	loaded, err := signing.New(t.Context(), config, signing.Options{Dir: t.TempDir()})
	require.NoError(t, err)
	request, _ := pemRequest(t, "")
	stub, _ := pem.Decode(request)
	issued, err := loaded.PodSigners()[0].Issue(&certificatesv1.PodCertificateRequest{
		Namespace: "shop",
		Spec:      certificatesv1.PodCertificateRequestSpec{SignerName: "example.com/pods", ServiceAccountName: "web", StubPKCS10Request: stub.Bytes},
	})
	require.NoError(t, err)
	return issued.Chain
}
