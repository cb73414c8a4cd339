// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import "strings"

// issueThroughAggregator creates CertificateIssuances for the chart's default signer, which has no approval rule. The cluster's
// RBAC decides who may create one and who may approve it.
func issueThroughAggregator(sh *shell) {
	const (
		// kubectl validates a kind without the patch verb by listing CRDs, which an ordinary user may not do.
		create  = `kubectl create --validate=false -f issuance.yaml -o 'jsonpath={.status.certificate}'`
		save    = ` | base64 --decode > direct.crt`
		verify  = `openssl verify -CAfile serving.crt -purpose sslserver -verify_hostname direct.example.test direct.crt`
		records = `kubectl get issuedcertificates -o 'jsonpath={range .items[*]}{.spec.requester} {.spec.request.direct}{"\n"}{end}' | sort -u`
	)
	sh.run(`openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout direct.key -out direct.csr \
			-subj /CN=direct.example.test -addext subjectAltName=DNS:direct.example.test
		echo "{apiVersion: pki.pinnace.dev/v1alpha1, kind: CertificateIssuance, metadata: {name: direct}," \
			"spec: {signerName: pinnace.dev/serving, usages: [digital signature, server auth], request: $(base64 < direct.csr | tr -d '\n')}}" > issuance.yaml`)
	sh.retry(`pinnace ca bundle pinnace.dev/serving > serving.crt`)
	sh.retry(create + save)
	sh.expect(verify, "direct.crt: OK")

	sh.expectError(create+` --as=ann`, `cannot create resource "certificateissuances"`)
	sh.run(`kubectl create clusterrolebinding ann-requester --clusterrole=pinnace:certificate-requester --user=ann`)
	// Retry after each new binding, because Pinnace caches the cluster's denials. Only the logged response has the cause's type.
	sh.retry(`(! ` + create + ` --as=ann -v=9) 2> refusal.txt; grep -q ApprovalRequired refusal.txt`)
	sh.expect(records, "kubernetes-admin true")

	sh.run(`kubectl create clusterrolebinding ann-approver --clusterrole=pinnace:certificate-approver --user=ann`)
	sh.retry(create + ` --as=ann` + save)
	sh.expect(verify, "direct.crt: OK")
	sh.expect(records, "ann true\nkubernetes-admin true")

	sh.run(`pinnace certificate request command --dns=command.example.test --approve`)
	sh.expect(`kubectl get `+renamedCSRs+` -o name`, "")
	sh.expectError(`kubectl create -f - <<<'
apiVersion: pki.pinnace.dev/v1alpha1
kind: EnrollmentToken
metadata: {name: web}
spec: {secretHash: `+strings.Repeat("a", 64)+`, expirationTime: "2100-01-01T00:00:00Z", signerName: pinnace.dev/serving, subject: CN=web, usages: [server auth]}'`,
		"need a standalone server")
}
