// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

// orderWithCertbot enables ACME in the chart, and runs the settings that "acme create" prints.
func orderWithCertbot(sh *shell) {
	sh.run(`helm upgrade pinnace artifacts/charts/pinnace -n pinnace-system --wait \
		--set=acme.enabled=true,acme.url=https://localhost:18443`)
	sh.run(`kubectl rollout status deployment/pinnace -n pinnace-system --timeout=3m
		kubectl create clusterrolebinding acme --clusterrole=pinnace:acme-credential-issuer --user=ann
		mkdir letsencrypt; printf '%s-dir=%s\n' config "$PWD/c" work "$PWD/c" logs "$PWD/c" > letsencrypt/cli.ini`)
	sh.retry(`pinnace acme create acme.example.test --client=certbot --as=ann > settings.sh`)
	sh.retry(`kubectl port-forward -n pinnace-system service/pinnace 18443:8443 > forward.log 2>&1 & forward=$!
		trap 'kill $forward' EXIT; sleep 2
		XDG_CONFIG_HOME=$PWD bash -e settings.sh`)
	sh.expect(`openssl verify -CAfile acme-roots.pem -verify_hostname acme.example.test c/live/acme.example.test/cert.pem`,
		"c/live/acme.example.test/cert.pem: OK")
	sh.run(`pinnace acme withdraw --revoke $(pinnace acme list | awk '/acme.example.test/ {print $1}')`)
	sh.run(`pinnace certificate list --state=revoked | grep 'ann (ACME account'`)
}
