// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"bytes"
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	ts "github.com/pinnace-io/pinnace/internal/testserver"
	"github.com/pinnace-io/pinnace/internal/userfile"
)

// TestCertificateCommands runs the client commands in a cluster that serves CSRs both natively and as a renamed group.
func TestCertificateCommands(t *testing.T) {
	needCluster(t)
	dir := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", dir)
	cluster, server, err := start(t.Context(), nil, "--api-group-suffix=example.test",
		signersFlag(t, "authorities: [{name: web}]\nsigners: [{signerName: example.com/web, authority: web}]"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := stop(withoutEnd(t), cluster, server); err != nil {
			t.Error(err)
		}
	})
	if err := cluster.StartControllerManager(t.Context(), "--controllers=certificatesigningrequest-signing-controller"); err != nil {
		t.Fatal(err)
	}
	// try matches standard error followed by standard output, and returns the latter.
	try := func(code int, line, pattern string) ([]byte, error) {
		var stdout, stderr bytes.Buffer
		got := app.Execute(t.Context(), append(strings.Fields(line), "--kubeconfig="+cluster.Kubeconfig()), &stdout, &stderr)
		if text := ts.WithoutProgress(stderr.String()) + stdout.String(); got != code || !regexp.MustCompile("(?s)"+pattern).MatchString(text) {
			return nil, fmt.Errorf("%s: exit code is %d, want %d and a match of %q:\n%s", line, got, code, pattern, text)
		}
		return stdout.Bytes(), nil
	}
	run := func(code int, line, pattern string) []byte {
		t.Helper()
		stdout, err := try(code, line, pattern)
		if err != nil {
			t.Fatal(err)
		}
		return stdout
	}
	eventually(t, func(context.Context) error {
		_, err := try(0, "ca bundle example.com/web", "BEGIN CERTIFICATE")
		return err
	})

	// The cluster signs the certificate that logs in to it.
	ada, err := clientcmd.RESTConfigFromKubeConfig(run(0, "kubeconfig create ada --group=dev --approve", "Issued"))
	if err != nil {
		t.Fatal(err)
	}
	review := mustSend(t, ada, creation("/apis/authentication.k8s.io/v1/selfsubjectreviews", "{}"))
	if got := review.text("status.userInfo.username"); got != "ada" {
		t.Errorf("the kubeconfig authenticates as %q", got)
	}

	files := filepath.Join(dir, "ada")
	request := "certificate request " + files + " --dns=ada.test"
	run(1, request, "no trust bundle is published for signer pinnace.dev/serving; these signers have one: example.com/web")
	request += " --signer=example.com/web"
	run(1, request+" --timeout=3s", "timed out after 3s while waiting for approval of CSR ada")
	run(1, "certificate approve ada", `several groups have a CSR "ada"; choose a group with --api-group`)
	run(0, "certificate approve ada --api-group=certificates.example.test", "^certificatesigningrequest.certificates.example.test/ada approved")
	run(0, request, "Resuming CSR ada.*Issued.*ada-ca.crt")
	run(0, "certificate renew --force --approve "+files, "^Renewed")
	pair, err := userfile.ReadKeyPair(files+".crt", files+".key")
	if err != nil {
		t.Fatal(err)
	}
	run(0, "certificate list", fmt.Sprintf("%x +CN=ada.test", pair.Leaf.SerialNumber))
	run(0, "certificate revoke "+files+".crt", "kube-apiserver reads no CRL.*Revoked certificate")
	run(0, "ca crl web", "BEGIN X509 CRL")
	run(0, "ca rotate web", "Published the new root")
}
