// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"strings"
	"time"
)

const (
	issuerContainer          = `kubectl get pods -l app=certificate-issuer -o 'jsonpath={..containerStatuses[*].containerID}'`
	upgradeStandaloneRelease = `helm upgrade pinnace artifacts/charts/pinnace -n pinnace-standalone --reset-then-reuse-values --wait `
	restartStandaloneServer  = `kubectl delete pod pinnace-0 -n pinnace-standalone; kubectl rollout status statefulset/pinnace -n pinnace-standalone --timeout=5m`
)

func podLoginSteps() []step {
	return []step{
		{"example", runExampleSigner},
		{"doctor", func(sh *shell) { sh.run(`pinnace doctor | grep -E '^ok +pod-logins +pods can log in'`) }},
		{"short-token", shortenPodToken},
		{"restart", restartUnderPod},
		{"rotate", rotateUnderPod},
		{"token-renewal", outlivePodToken},
		{"pod-deletion", deleteLoggedInPod},
		{"network-policy", blockTokenReviews},
		{"off", func(sh *shell) {
			sh.run(upgradeStandaloneRelease + `--set=standalone.podLogins=false`)
			sh.expectError(`pinnace doctor`, "--set=standalone.podLogins=true")
		}},
	}
}

// runExampleSigner skips make, because the images are already built.
func runExampleSigner(sh *shell) {
	sh.run("make() { :; }\n" + sh.docs("operations/standalone.md", "Try it in kind", 1))
	sh.expect(`standalone get csr/robot -o 'jsonpath={.status.certificate}' | openssl base64 -d -A > robot.crt
		openssl x509 -in robot.crt -noout -issuer -nameopt RFC2253`, "issuer=CN=example-ca")
}

// shortenPodToken sets the shortest lifetime that Kubernetes allows.
func shortenPodToken(sh *shell) {
	sh.run(`kubectl patch deployment/certificate-issuer --type=json \
		--patch='[{"op": "add", "path": "/spec/template/spec/volumes/0/projected/sources/0/serviceAccountToken/expirationSeconds", "value": 600}]'
		kubectl rollout status deployment/certificate-issuer --timeout=5m`)
	sh.eventually(`kubectl get pods -l app=certificate-issuer -o name | grep -c .`, "1")
}

// outlivePodToken waits until the pod's first token has expired, with kube-apiserver's leeway of a minute.
func outlivePodToken(sh *shell) {
	sh.preserves(issuerContainer, func() {
		started, err := time.Parse(time.RFC3339, sh.run(`kubectl get pods -l app=certificate-issuer -o 'jsonpath={..running.startedAt}'`))
		sh.check(err)
		for time.Since(started) < 11*time.Minute+30*time.Second {
			sh.run(`sleep 30`)
		}
		signFromPod(sh)
	})
}

// restartUnderPod restarts the server. The same container of the example must then sign another CSR.
func restartUnderPod(sh *shell) {
	sh.preserves(issuerContainer, func() {
		sh.run(restartStandaloneServer)
		signFromPod(sh)
	})
}

func signFromPod(sh *shell) {
	sh.retry(`request=$(openssl req -new -newkey rsa:2048 -nodes -keyout /dev/null -subj /CN=robot | openssl base64 -A)
		standalone delete csr/robot --ignore-not-found
		sed "s|REQUEST|$request|" examples/certificate-issuer/csr.yaml | standalone create -f -; standalone certificate approve robot`)
	sh.run(`standalone wait csr/robot --for='jsonpath={.status.certificate}' --timeout=8m`)
}

// rotateUnderPod retires the old key at once, so the pod needs the new root. client-go reloads it within five minutes.
func rotateUnderPod(sh *shell) {
	const roots = `kubectl get clustertrustbundle pinnace.pinnace-standalone.svc -o 'jsonpath={.spec.trustBundle}' | grep -c BEGIN`
	sh.run(`pinnace_standalone ca rotate pinnace --publish-for=1s`)
	sh.eventually(roots, "2")
	fetchKubeconfig := `kubectl exec pinnace-0 -n pinnace-standalone -- /pinnace kubeconfig admin > standalone.kubeconfig; `
	sh.retry(fetchKubeconfig + `pinnace_standalone ca retire pinnace`)
	sh.eventually(roots, "1")
	sh.run(fetchKubeconfig)
	restartUnderPod(sh) // which closes the connection that the pod verified with the old root
}

// podLogin returns a script that prints the user of a new token for the example's pod.
func podLogin(sh *shell) string {
	sh.run(`cp standalone.kubeconfig pod.kubeconfig
		pod=$(kubectl get pods -l app=certificate-issuer -o 'jsonpath={.items[0].metadata.name}')
		token=$(kubectl create token certificate-issuer --audience=pinnace.pinnace-standalone.svc --bound-object-kind=Pod --bound-object-name="$pod")
		kubectl --kubeconfig=pod.kubeconfig config set-credentials pod --token="$token"
		kubectl --kubeconfig=pod.kubeconfig config set-context --current --user=pod`)
	return `kubectl --kubeconfig=pod.kubeconfig auth whoami -o 'jsonpath={.status.userInfo.username}' 2>&1 || true`
}

const (
	issuerAccount = "system:serviceaccount:default:certificate-issuer"
	unauthorized  = "error: You must be logged in to the server (Unauthorized)"
)

func deleteLoggedInPod(sh *shell) {
	whoami := podLogin(sh)
	sh.expect(whoami, issuerAccount)
	sh.run(`kubectl delete pods -l app=certificate-issuer`)
	sh.eventually(whoami, unauthorized)
}

// blockTokenReviews shows that the other steps depend on the chart's rule for kube-apiserver.
func blockTokenReviews(sh *shell) {
	sh.run(upgradeStandaloneRelease + `--set-json='networkPolicy.egress=[{"ports": [{"port": 1}]}]'`)
	defer sh.run(upgradeStandaloneRelease + `--set-json='networkPolicy.egress=[]'`)
	sh.expectError(`pinnace doctor`, "no NetworkPolicy lets the server reach kube-apiserver")
	// A policy does not affect open connections.
	sh.run(restartStandaloneServer)
	sh.retry(`standalone get csr`)
	if got := sh.run(podLogin(sh)); got == issuerAccount {
		sh.Skip("the cluster does not enforce NetworkPolicies")
	} else if !strings.Contains(got, unauthorized) {
		sh.Fatalf("got %q, want %q", got, unauthorized)
	}
}
