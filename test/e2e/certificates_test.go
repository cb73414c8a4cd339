// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const (
	renamedCSRs  = "certificatesigningrequests.certificates.pinnace.dev"
	clientSigner = "kubernetes.io/kube-apiserver-client"
)

// createCSR requests a client certificate. It returns the CSR's name, which is also the common name.
func createCSR(sh *shell, kubectl, group, signer string) string {
	name := "user-" + strings.ToLower(rand.Text()[:8])
	_, key, err := ed25519.GenerateKey(nil)
	sh.check(err)
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: pkix.Name{CommonName: name}}, key)
	sh.check(err)
	request := base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der}))
	sh.check(os.WriteFile(filepath.Join(sh.dir, "csr.yaml"), fmt.Appendf(nil, `
apiVersion: %s/v1
kind: CertificateSigningRequest
metadata: {name: %s}
spec: {signerName: %s, usages: [digital signature, client auth], request: %s}
`, group, name, signer, request), 0o600))
	sh.retry(kubectl + ` apply -f csr.yaml`)
	return name
}

// verifyIssued waits for the certificate of a CSR, and verifies it against a base64-encoded CA bundle.
func verifyIssued(sh *shell, get, name, ca string) {
	decode := func(text string) []byte {
		data, err := base64.StdEncoding.DecodeString(text)
		sh.check(err)
		return data
	}
	block, _ := pem.Decode(decode(sh.retry(get + ` ` + name + ` -o 'jsonpath={.status.certificate}' | grep .`)))
	roots := x509.NewCertPool()
	if block == nil || !roots.AppendCertsFromPEM(decode(ca)) {
		sh.Fatal("the certificate or the CA is not PEM")
	}
	certificate, err := x509.ParseCertificate(block.Bytes)
	sh.check(err)
	_, err = certificate.Verify(x509.VerifyOptions{Roots: roots, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})
	sh.check(err)
	if got := certificate.Subject.CommonName; got != name {
		sh.Fatalf("the certificate is for %q, want %q", got, name)
	}
}

func signNative(sh *shell, kubectl string) string {
	name := createCSR(sh, kubectl, "certificates.k8s.io", clientSigner)
	sh.run(kubectl + ` certificate approve ` + name)
	verifyIssued(sh, kubectl+` get csr`, name, sh.run(kubectl+` config view --minify --raw -o 'jsonpath={..certificate-authority-data}'`))
	return name
}

func signStandalone(sh *shell) { signNative(sh, "standalone") }

func signTakeover(sh *shell) {
	sh.expect(`kubectl get apiservice v1.certificates.k8s.io -o 'jsonpath={.spec.service.name}'`, "pinnace")
	signNative(sh, "kubectl")
}

func devicesCA(sh *shell) string {
	return sh.retry(`kubectl get secret pinnace-ca-devices -n pinnace-system -o 'jsonpath={.data.tls\.crt}'`)
}

func signRenamed(sh *shell) {
	name := createCSR(sh, "kubectl", "certificates.pinnace.dev", deviceSigner)
	sh.run(`kubectl patch ` + renamedCSRs + ` ` + name + ` --subresource=approval --type=merge \
		--patch='{"status": {"conditions": [{"type": "Approved", "status": "True", "reason": "Checked"}]}}'`)
	verifyIssued(sh, `kubectl get `+renamedCSRs, name, devicesCA(sh))
	sh.retry(`kubectl get events --field-selector=involvedObject.name=` + name + ` -o name | grep .`)
}

// signAutomatically checks that a CSR is signed without manual approval. It needs the signer in testdata/approval.yaml.
func signAutomatically(sh *shell, group string) {
	name := createCSR(sh, "kubectl", group, deviceSigner)
	verifyIssued(sh, `kubectl get certificatesigningrequests.`+group, name, devicesCA(sh))
}

// cleanUpCSRs shortens the retention period and checks that Pinnace deletes issued CSRs.
func cleanUpCSRs(sh *shell) {
	sh.run(`kubectl get ` + renamedCSRs + ` -o name | grep .`)
	rollOut(sh, sh.docs(helmPage, "Upgrade", 1)+` --set=signersConfig.retention.issued=1m`)
	sh.eventually(`kubectl get `+renamedCSRs+` -o name`, "")
}

func runGreeter(sh *shell) {
	sh.run(sh.docs(mtlsPage, "Run the DaemonSet", 1))
	callGreeters(sh)
}

func callGreeters(sh *shell) {
	out := sh.retry(sh.docs(mtlsPage, "Call the pods", 1))
	if strings.Count(out, `says "hello, spiffe://cluster.example.com/ns/demo/sa/greeter"`) != 3 {
		sh.Fatalf("want a greeting from each of three pods, got:\n%s", out)
	}
}

func denyPod(sh *shell) {
	sh.run(sh.docs(mtlsPage, "See a pod denied", 1))
	sh.expect(`kubectl get podcertificaterequests -n demo --field-selector=spec.podName=denied \
		-o 'jsonpath={.items[0].status.conditions[*].type}{.items[*].status.certificateChain}'`, "Denied")
	sh.expect(`kubectl get pod denied -n demo -o 'jsonpath={.status.phase}'`, "Pending")
	sh.run(`kubectl delete pod denied -n demo`)
}
