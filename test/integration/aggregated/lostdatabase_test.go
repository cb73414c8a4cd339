// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const podsCA = renamedPKI + "/certificateauthorities/pods"

// requestForPod creates a pod on the node "node", requests its certificate as the kubelet, and returns the request's path.
func (r *recoverable) requestForPod(t *testing.T, name string) string {
	t.Helper()
	const core = "/api/v1/namespaces/default"
	nodeUID := mustSend(t, r.Config, call{path: "/api/v1/nodes/node"}).text("metadata.uid")
	accountUID := mustSend(t, r.Config, creation(core+"/serviceaccounts", "{metadata: {name: "+name+"}}")).text("metadata.uid")
	podUID := mustSend(t, r.Config, creation(core+"/pods", fmt.Sprintf(`{metadata: {name: %s}, spec: {serviceAccountName: %[1]s, nodeName: node,
		containers: [{name: main, image: app}], volumes: [{name: tls, projected: {sources: [
		{podCertificate: {signerName: example.com/pods, keyType: ECDSAP256, credentialBundlePath: tls.pem}}]}}]}}`, name))).text("metadata.uid")
	request, _ := pemRequest(t, "")
	stub, _ := pem.Decode(request)
	c := creation("/apis/certificates.k8s.io/v1/namespaces/default/podcertificaterequests", fmt.Sprintf(`{metadata: {name: %s}, spec: {
		signerName: example.com/pods, podName: %[1]s, serviceAccountName: %[1]s, nodeName: node, podUID: %q, serviceAccountUID: %q, nodeUID: %q,
		stubPKCS10Request: %s}}`, name, podUID, accountUID, nodeUID, base64.StdEncoding.EncodeToString(stub.Bytes)))
	kubelet, err := r.cluster.User("system:node:node", "system:nodes")
	require.NoError(t, err)
	require.Until(t, "admission knows the pod", func() bool { return send(t, kubelet, c).code == http.StatusCreated })
	return c.path + "/" + name
}

// wantSuspensionNamed checks the commands that would otherwise blame a missing trust bundle.
func (r *recoverable) wantSuspensionNamed(t *testing.T) {
	t.Helper()
	for name, signer := range map[string]string{"pinnace-serving": "pinnace.dev/serving", "pinnace-client": "pinnace.dev/client"} {
		awaitText(t, r.Config, renamedPKI+"/certificateauthorities/"+name, "status.signerNames.0", signer)
	}
	request := "certificate request " + filepath.Join(t.TempDir(), "web") + " --dns=web.example.com"
	for command, authority := range map[string]string{
		request: "pinnace-serving",
		request + " --signer=pinnace.dev/serving": "pinnace-serving",
		request + " --usage=client-auth":          "pinnace-client",
		"ca bundle pinnace.dev/serving":           "pinnace-serving",
	} {
		code, output := r.command(t, strings.Fields(command)...)
		if code == 0 || !hasLine(output, "error", authority, "suspended", "accept-loss --database") || strings.Contains(output, "--kubeconfig") {
			t.Errorf("%s exited with %d, want only the suspension of %s: %s", command, code, authority, output)
		}
	}
}

func TestPodCertificatesWithoutTheDatabase(t *testing.T) {
	t.Parallel()
	const secrets = "/api/v1/namespaces/pinnace-system/secrets/"
	r := startRecoverable(t)
	r.args = installed(t, r.cluster, "--etcd-servers="+r.cluster.EtcdEndpoint(), "--api-group-suffix=pinnace.dev", signersFlag(t, `
authorities: [{name: pods}, {name: pinnace-serving}, {name: pinnace-client}]
signers: [{signerName: pinnace.dev/serving, authority: pinnace-serving}, {signerName: pinnace.dev/client, authority: pinnace-client}]
podSigners: [{signerName: example.com/pods, authority: pods, trustDomain: example.com}]`))
	r.startServer(t)
	defer r.stopServer(t)
	mustSend(t, r.Config, creation("/api/v1/nodes", "{metadata: {name: node}}"))
	roots := awaitText(t, r.Config, "/apis/certificates.k8s.io/v1/clustertrustbundles/example.com:pods:pods", "spec.trustBundle", "").text("spec.trustBundle")
	crl := call{path: podsCA + "/crl", accept: "*/*"}
	wantIssued := func(t *testing.T, pod string) {
		t.Helper()
		chain := awaitText(t, r.Config, r.requestForPod(t, pod), "status.certificateChain", "").text("status.certificateChain")
		verifyClientCertificate(t, []byte(chain), []byte(roots))
	}

	r.restartAfter(t, func() { r.loseDatabase(t) })
	t.Run("commands name the suspension", r.wantSuspensionNamed)
	t.Run("pods get certificates, but no CRL", func(t *testing.T) {
		wantIssued(t, "first")
		if a := send(t, r.Config, crl); a.code != http.StatusServiceUnavailable || !strings.Contains(a.text("message"), "accept-loss --database") {
			t.Errorf("got %d for the CRL, want 503 with the remedy: %s", a.code, a.raw)
		}
		awaitText(t, r.Config, podsCA, "status.message", "signs only for pods")
	})

	r.restartAfter(t, func() { r.acceptLoss(t, "--database", "The next one that starts") })
	mustSend(t, r.Config, crl)
	wantIssued(t, "second")

	t.Log("The Secrets are from another installation, so the database knows another key")
	other := newCA(t)
	r.restartAfter(t, func() {
		mustSend(t, r.Config, merge(secrets+"pinnace-database", `{stringData: {database.json: '{"database": "other"}'}}`))
		mustSend(t, r.Config, merge(secrets+"pinnace-ca-pods",
			fmt.Sprintf("{data: {rotation.json: null}, stringData: {tls.crt: %q, tls.key: %q}}", other.CertPEM, other.KeyPEM)))
	})
	awaitText(t, r.Config, podsCA, "status.message", "suspended, so it signs nothing")

	t.Log("Keys are lost with the database")
	r.restartAfter(t, func() {
		r.loseDatabase(t)
		for _, name := range []string{"pods", "pinnace-serving"} {
			mustSend(t, r.Config, call{method: http.MethodDelete, path: secrets + "pinnace-ca-" + name})
		}
	})
	awaitText(t, r.Config, podsCA, "status.message", "suspended, so it signs nothing")
	if a := send(t, r.Config, call{path: secrets + "pinnace-ca-pods"}); a.code != http.StatusNotFound {
		t.Errorf("got %d for the Secret, want no new CA", a.code)
	}
	r.wantSuspensionNamed(t)
}
