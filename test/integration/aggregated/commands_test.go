// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// TestCertificateCommands runs the client commands in a cluster that serves CSRs both natively and as a renamed group.
func TestCertificateCommands(t *testing.T) {
	require.FullRun(t)
	needCluster(t)
	dir := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", dir)
	const podSigner = "\npodSigners: [{signerName: example.com/pods, trustDomain: example.com, authority: %s}]"
	signers := signersFlag(t, "authorities: [{name: web}, {name: old}]\nsigners: [{signerName: example.com/web, authority: web}]"+fmt.Sprintf(podSigner, "old"))
	cluster, server, err := start(t.Context(), nil, "--api-group-suffix=example.test", signers)
	require.NoError(t, err)
	t.Cleanup(func() {
		if err := stop(cleanupContext(t), cluster, server); err != nil {
			t.Error(err)
		}
	})
	require.NoError(t, cluster.StartControllerManager(t.Context(), "--controllers=certificatesigningrequest-signing-controller"))
	// try runs a command line and returns its stdout. It checks the exit code, and checks that stderr plus stdout matches the
	// pattern.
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
		require.NoError(t, err)
		return stdout
	}
	require.Eventually(t, func() error {
		_, err := try(0, "ca bundle example.com/web", "BEGIN CERTIFICATE")
		return err
	})

	// The host cluster, not Pinnace, signs the client certificate in this kubeconfig.
	ada, err := clientcmd.RESTConfigFromKubeConfig(run(0, "kubeconfig create ada --group=dev --approve", "Issued"))
	require.NoError(t, err)
	review := mustSend(t, ada, creation("/apis/authentication.k8s.io/v1/selfsubjectreviews", "{}"))
	if got := review.text("status.userInfo.username"); got != "ada" {
		t.Errorf("the kubeconfig authenticates as %q, want ada", got)
	}

	files := filepath.Join(dir, "ada")
	request := "certificate request " + files + " --dns=ada.test"
	run(1, request, "no trust bundle is published for signer pinnace.dev/serving; these signers have one: example.com/web")
	request += " --signer=example.com/web"
	run(1, request+" --timeout=10s", "timed out after 10s while waiting for approval of CSR ada")
	run(1, "certificate approve ada", `several groups have a CSR "ada"; choose a group with --api-group`)
	run(0, "certificate approve ada --api-group=certificates.example.test", "DNS:ada.test.*\ncertificatesigningrequest.certificates.example.test/ada approved")
	run(0, request, "Resuming CSR ada.*Issued.*ada-ca.crt")
	run(0, "certificate renew --force --approve "+files, "^Renewed")
	pair, err := userfile.ReadKeyPair(files+".crt", files+".key")
	require.NoError(t, err)
	run(0, "certificate list", fmt.Sprintf("%x +CN=ada.test", pair.Leaf.SerialNumber))
	run(0, "certificate revoke "+files+".crt", "kube-apiserver reads no CRL.*Revoked certificate")
	run(0, "ca crl web", "BEGIN X509 CRL")
	run(0, "ca rotate web", "Published the new root")

	// The key of the pod signer stays for its maxDuration, and that of the other signer for its valid certificate.
	run(0, "certificate request "+filepath.Join(dir, "idle")+" --dns=idle.test --signer=example.com/web --approve", "Issued")
	for authority, user := range map[string]string{"old": "pods: ", "web": "DNS:idle.test: "} {
		run(0, "ca rotate --publish-for=0s "+authority, "signs now")
		run(1, "ca retire --dry-run "+authority, user)
		run(1, "ca retire "+authority, user+".*no key was changed")
	}
	run(0, "ca retire old --force", "Recreate the pods.*no longer trusts")

	// The rest of the test removes the CA "web" and moves the pod signer to another CA.
	shell := func(script string) string {
		t.Helper()
		command := exec.CommandContext(t.Context(), "sh", "-c", script)
		command.Env = append(os.Environ(), "HOME="+dir, "KUBECONFIG="+cluster.Kubeconfig(), "PATH="+cluster.Assets+":"+os.Getenv("PATH"))
		out, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", script, err, out)
		}
		return string(out)
	}
	awaitBundles := func(want ...string) {
		t.Helper()
		require.Eventually(t, func() error {
			return ts.DiffError(want, strings.Fields(shell("kubectl get clustertrustbundles.certificates.k8s.io,clustertrustbundles.certificates.example.test "+
				"-l app.kubernetes.io/managed-by=pinnace -o jsonpath={.items[*].metadata.name}")))
		})
	}
	// upgrade changes the permissions along with the signers, as upgrading the Helm release does.
	upgrade := func(config string) {
		t.Helper()
		next := signersFlag(t, config)
		installed(t, cluster, "--api-group-suffix=example.test", next)
		content, err := os.ReadFile(strings.TrimPrefix(next, "--signers-config="))
		require.NoError(t, err)
		ts.WriteFile(t, strings.TrimPrefix(signers, "--signers-config="), string(content))
	}
	awaitBundles("example.com:pods:old", "example.com:web:web")
	upgrade("authorities: [{name: old}, {name: new}]" + fmt.Sprintf(podSigner, "new"))
	awaitBundles("example.com:pods:new", "example.com:pods:old", "example.com:web:web")
	run(0, "ca retire old", "example.com/pods no longer uses CA old, but still trusts")
	run(1, "ca replace --all", `removed key of CA old; [^\n]*k8s.io/example.com:pods:old"\nerror: CA web is no longer configured[^\n]*example.test/example.com:web:web"`+
		`.*Replaced CA new.*Replaced CA old.*Recreate the pods`)

	page, err := os.ReadFile("../../../docs/operations/ca-rotation.md")
	require.NoError(t, err)
	documented := string(regexp.MustCompile(`kubectl delete .*authority=OLD`).Find(page))
	shell(strings.Replace(documented, "OLD", "old", 1) + " && " + strings.Replace(documented, "OLD", "web", 1))
	awaitBundles("example.com:pods:new")

	// A certificate from a native CSR has a record, and a renewal through that group notices its revocation.
	upgrade("authorities: [{name: host}]\nsigners: [{signerName: example.com/host, authority: host, nativeRequests: true}]")
	awaitBundles("example.com:host:host", "example.com:pods:new", "example.com:host:host")
	files = filepath.Join(dir, "host")
	run(0, "certificate request "+files+" --dns=host.test --signer=example.com/host --approve --api-group=certificates.k8s.io", "Issued")
	run(0, "certificate list --signer=example.com/host --output=json", `"native": true`)
	run(0, "certificate revoke "+files+".crt", "Revoked certificate")
	run(1, "certificate renew --approve --api-group=certificates.k8s.io "+files, "was revoked")

	// Three CSRs get certificates. The second record is then recreated as if an interrupted leader had written it for the first CSR.
	const (
		native  = " --api-group=certificates.k8s.io"
		records = "/apis/pki.example.test/v1alpha1/issuedcertificates"
	)
	issue := func(name, flags string) string {
		t.Helper()
		files := filepath.Join(t.TempDir(), name)
		run(0, "certificate request "+files+" --dns=host.test --signer=example.com/host --approve"+flags, "Issued")
		pair, err := userfile.ReadKeyPair(files+".crt", files+".key")
		require.NoError(t, err)
		return certs.Serial(pair.Leaf.SerialNumber)
	}
	stored, duplicate, renamed := issue("twice", native), issue("duplicate", native), issue("twice", " --via-csr")
	root, err := cluster.User("admin", "system:masters")
	require.NoError(t, err)
	spec := mustSend(t, root, call{path: records + "/" + duplicate}).field("spec").(map[string]any)
	spec["request"] = mustSend(t, root, call{path: records + "/" + stored}).field("spec.request")
	body, err := json.Marshal(spec)
	require.NoError(t, err)
	mustSend(t, root, call{method: http.MethodDelete, path: records + "/" + duplicate})
	mustSend(t, root, creation(records, fmt.Sprintf(`{metadata: {name: %q}, spec: %s}`, duplicate, body)))

	if listed := run(0, "certificate list"+native, stored); bytes.Contains(listed, []byte(renamed)) {
		t.Errorf("the list of native records has that of a renamed CSR:\n%s", listed)
	}
	run(1, "ca crl host"+native, "omit --api-group")
	run(1, "certificate revoke csr/twice", `several groups have a CSR "twice"`)
	run(0, "certificate revoke csr/twice"+native, "Also revoked certificate "+duplicate+".*Revoked certificate "+stored)
	run(0, "certificate list --state=valid --signer=example.com/host", `^SERIAL[^\n]*\n`+renamed+`[^\n]*\n$`)
	run(0, "certificate revoke csr.certificates.example.test/twice", "Revoked certificate "+renamed)

	// The host's bundle is not updated once nativeRequests is off, so replacing the key must name it.
	upgrade("authorities: [{name: host}]\nsigners: [{signerName: example.com/host, authority: host}, {signerName: example.com/off, authority: host}]")
	awaitBundles("example.com:host:host", "example.com:pods:new", "example.com:host:host", "example.com:off:host")
	run(1, "ca replace host", `removed key of CA host; [^\n]*k8s.io/example.com:host:host"`)
}
