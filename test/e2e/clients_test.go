// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import "strings"

const (
	serviceTLSPage  = "reference/pod-certificates.md"
	servicesSigner  = "example.com/services"
	workloadsSigner = "example.com/workloads"
)

func requestForService(sh *shell) {
	sh.run(sh.docs(serviceTLSPage, "Request a certificate", 1))
	sh.run(sh.docs(serviceTLSPage, "Request a certificate", 2))
}

func wantVerified(sh *shell, output, name string) {
	if !strings.Contains(output, "Verification: OK\nVerified peername: "+name+"\n") {
		sh.Fatalf("the client did not verify %s:\n%s", name, output)
	}
}

// verifyService runs the command with which a client connects to a Service. The client must accept only the right name.
func verifyService(sh *shell, connect, name string) {
	wantVerified(sh, sh.run(connect+` 2>&1`), name)
	service, _, _ := strings.Cut(name, ".")
	sh.expectError(strings.Replace(connect, "-verify_hostname "+name, "-verify_hostname "+service+".bank.svc", 1), "hostname mismatch")
}

// verifyServiceFromCSR also checks that the pod signer's roots do not vouch for another signer.
func verifyServiceFromCSR(sh *shell) {
	sh.run(sh.docs(serviceTLSPage, "Verify the server", 1))
	connect := sh.docs(serviceTLSPage, "Verify the server", 2)
	verifyService(sh, connect, "web.demo.svc")
	sh.expectError(strings.Replace(connect, "services.crt", "pods.crt", 1), "unable to get local issuer certificate")
}

// refuseForeignName checks that the signer's rules also apply to an approved native CSR.
func refuseForeignName(sh *shell) {
	sh.run(strings.ReplaceAll(sh.docs(serviceTLSPage, "Request a certificate", 1), "web.demo", "web.bank"))
	sh.run(`kubectl certificate approve web.bank; kubectl wait --for=condition=Failed --timeout=2m csr/web.bank`)
	sh.run(`kubectl get csr web.bank -o 'jsonpath={.status.conditions[*].message}' | grep demo-services`)
	sh.expect(`kubectl get csr web.bank`+certificates+`; kubectl delete csr web.bank >&2`, "")
}

// revokeNative checks the Event, the record and the revocation of the certificate from the tutorial's CSR.
func revokeNative(sh *shell) {
	sh.retry(`kubectl get events --field-selector=involvedObject.apiVersion=certificates.k8s.io/v1,involvedObject.name=web.demo -o 'jsonpath={..reason}' | grep Issued`)
	sh.expect(`kubectl get issuedcertificates -o 'jsonpath={.items[?(@.spec.request.name=="web.demo")].spec.request.native}'`, "true")
	sh.run(`kubectl get csr web.demo` + certificates + ` | base64 --decode > service.crt; pinnace ca bundle ` + servicesSigner + ` > services.crt`)
	const verify = `pinnace ca crl services > services.crl; openssl verify -crl_check -CRLfile services.crl -CAfile services.crt service.crt 2>&1`
	sh.expect(verify, "service.crt: OK")
	sh.run(`pinnace certificate revoke service.crt`)
	sh.retry(`(` + verify + ` || true) | grep 'certificate revoked'`)
	sh.retry(`pinnace certificate list --state=revoked --signer=` + servicesSigner + ` | grep web.demo.svc`)
}

func addClientSigners(sh *shell) {
	rollOut(sh, `kubectl apply -f testdata/clients-rbac.yaml; `+sh.docs(helmPage, "Upgrade", 1)+` --values=testdata/clients.yaml`)
	sh.retry(`kubectl get clustertrustbundles --field-selector=spec.signerName=` + workloadsSigner + ` -o 'jsonpath={..trustBundle}' | grep . > workloads.crt`)
}

// runClient runs a client in test/csrclients as the service account of the same name, and returns what it prints.
func runClient(sh *shell, name string) string {
	sh.run(`kubectl config view --minify --raw > client.kubeconfig
		kubectl --kubeconfig=client.kubeconfig config set-credentials client --token="$(kubectl create token ` + name + ` -n clients)"
		kubectl --kubeconfig=client.kubeconfig config set-context --current --user=client`)
	sh.expect(`kubectl --kubeconfig=client.kubeconfig auth whoami -o 'jsonpath={..username}'`, "system:serviceaccount:clients:"+name)
	return sh.run(`go -C "$ROOT" run ./test/csrclients ` + name + ` "$PWD/client.kubeconfig" ` + workloadsSigner + ` "$PWD/workloads.crt"`)
}

// countRecords returns a script that counts the distinct values of a field among the records of CSRs whose names have a prefix. A CSR
// can have two records if the leader changes between recording a certificate and storing it.
func countRecords(prefix, field string) string {
	return `kubectl get issuedcertificates -o 'jsonpath={range .items[*]}{.spec.request.name} {` + field + `}{"\n"}{end}' |
		grep ^` + prefix + ` | cut -d' ' -f2 | sort -u | grep -c .`
}

func renewWithManager(sh *shell) {
	sh.Log(runClient(sh, "manager"))
	sh.expect(countRecords("csr-", ".spec.request.name"), "2")
}

// approveOwnCSRs checks that a matching approval rule causes the client no conflict, and that records outlast the deleted CSRs.
func approveOwnCSRs(sh *shell) {
	count := strings.TrimPrefix(runClient(sh, "self-approver"), "issued ")
	sh.expect(`kubectl get csr -o name | grep -c /workload- || true`, "0")
	sh.expect(countRecords("workload-", ".spec.subject"), count)
}

// leaveKubernetesSigners checks that the cluster's CA, which only kube-controller-manager has, still signs for its signers.
func leaveKubernetesSigners(sh *shell) {
	name := signNative(sh, "kubectl")
	sh.expect(`kubectl get issuedcertificates -o 'jsonpath={.items[?(@.spec.request.name=="`+name+`")].metadata.name}'`, "")
}

// explainWaitingCSR checks that a signer without nativeRequests leaves a native CSR alone, and that doctor says why.
func explainWaitingCSR(sh *shell) {
	name := createCSR(sh, "kubectl", "certificates.k8s.io", deviceSigner)
	sh.run(`kubectl certificate approve ` + name)
	sh.Log(sh.retry(`(pinnace doctor 2>&1 || true) > doctor.txt; grep -q ` + deviceSigner + ` doctor.txt; grep nativeRequests doctor.txt`))
	sh.expect(`kubectl get csr `+name+certificates, "")
	sh.run(`kubectl delete csr ` + name)
	doctor(sh)
}
