// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

const (
	deviceSigner     = "example.com/device"
	devicesAuthority = "certificateauthorities.pki.pinnace.dev/devices"
	requestDevice    = `pinnace certificate request --signer=` + deviceSigner + ` --approve `
)

func revokeStandalone(sh *shell) {
	sh.run(`pinnace_standalone certificate request web --dns=web.example.test --approve`)
	sh.expect(`openssl verify -CAfile web-ca.crt -purpose sslserver -verify_hostname web.example.test web.crt`, "web.crt: OK")
	sh.run(`pinnace_standalone certificate revoke web.crt`)
	sh.retry(`pinnace_standalone certificate list --state=revoked | grep web.example.test`)
}

// verifyWithCRL returns a script that verifies <name>.crt against the current roots and CRLs of the CA named "devices".
func verifyWithCRL(name string) string {
	return `pinnace ca bundle ` + deviceSigner + ` > devices.crt; pinnace ca crl devices > devices.crl
		openssl verify -crl_check -CRLfile devices.crl -CAfile devices.crt ` + name + `.crt 2>&1`
}

func awaitRevoked(sh *shell, name string) {
	sh.retry(`(` + verifyWithCRL(name) + ` || true) | grep 'certificate revoked'`)
}

func revokeRenamed(sh *shell) {
	sh.run(requestDevice + `kept --common-name=kept; ` + requestDevice + `lost --common-name=lost`)
	sh.run(`pinnace certificate list --state=valid | grep CN=lost`)
	sh.run(`pinnace certificate revoke lost.crt`)
	awaitRevoked(sh, "lost")
	sh.expect(verifyWithCRL("kept"), "kept.crt: OK")
	sh.retry(`pinnace certificate list --state=revoked | grep CN=lost`)
}

// rotateCA rotates a CA key, and checks that the old and new roots are both trusted and that the earlier revocation still
// applies.
func rotateCA(sh *shell) {
	sh.run(`pinnace ca rotate devices --publish-for=2s`)
	sh.eventually(`kubectl get `+devicesAuthority+` -o 'jsonpath={.status.keys[*].phase}'`, "Retiring Active")
	sh.run(requestDevice + `new --common-name=new`)
	sh.expectError(`openssl verify -CAfile kept-ca.crt new.crt`, "verification failed")
	sh.expect(verifyWithCRL("new"), "new.crt: OK")
	sh.expect(verifyWithCRL("kept"), "kept.crt: OK")
	awaitRevoked(sh, "lost")
}

func downloadCRL(sh *shell) {
	key := sh.retry(`kubectl get ` + devicesAuthority + ` -o 'jsonpath={.status.keys[0].id}'`)
	sh.retry(`kubectl get --raw /api/v1/namespaces/pinnace-system/services/pinnace:crl/proxy/` + key + `.crl > retiring.der`)
	sh.run(`openssl crl -inform DER -in retiring.der -out retiring.crl`)
	sh.expectError(`openssl verify -crl_check -CRLfile retiring.crl -CAfile lost-ca.crt lost.crt`, "certificate revoked")
}

// recordNative checks that Pinnace creates an IssuedCertificate for a certificate that kube-controller-manager signs.
func recordNative(sh *shell) {
	name := signNative(sh, "kubectl")
	sh.expect(`kubectl get issuedcertificates -o 'jsonpath={.items[?(@.spec.request.name=="`+name+`")].spec.issuedBy}'`,
		"system:serviceaccount:kube-system:certificate-controller")
	sh.run(`pinnace certificate list --signer=` + clientSigner + ` | grep CN=` + name)
}

// mountTrustBundle checks that the kubelet projects the roots that Pinnace publishes for a signer.
func mountTrustBundle(sh *shell) {
	sh.run(`kubectl apply -f testdata/trust-bundle.yaml; kubectl wait --for=condition=Ready --timeout=5m pod/trust-bundle`)
	// Read the file from the node, because the pod's image has no program that can print it.
	uid := sh.run(`kubectl get pod trust-bundle -o 'jsonpath={.metadata.uid}'`)
	sh.expect(`docker exec $CLUSTER-control-plane cat /var/lib/kubelet/pods/`+uid+`/volumes/kubernetes.io~projected/roots/ca.crt`,
		sh.run(`base64 -d <<<`+devicesCA(sh)))
}
