// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

const (
	productionPage = "operations/production.md"
	podHeading     = "Give a pod a certificate"
	nameHeading    = "Request another name"
	asTeam         = ` --as=ada --as-group=team:shop `
	// readerShell stands for the reader's terminal and registry. It skips make, because the image is already built.
	readerShell = `REPOSITORY=pinnace TAG=dev team=(` + asTeam + `)
		make() { :; }
		docker() { if [[ $1 == push ]]; then kind load docker-image "$2"; else command docker "$@"; fi; }
`
)

// productionSteps follows the production page, and then tries other clients in the same cluster.
func productionSteps() []step {
	return []step{
		{"cluster", createProductionCluster},
		{"install", installForProduction},
		{"backup", takeFirstBackup},
		{"team", addTeam},
		{"pod-certificate", verifyTeamService},
		{"own-names", requestOwnNames},
		{"approval", approveOtherName},
		{"alert", diagnoseWaitingPod},
		{"restore", restoreFirstBackup},
		{"acme", orderWithCertbot},
		{"native-signer", documented(serviceTLSPage, "Install Pinnace with a signer for Services", 1)},
		{"kubectl", requestForService},
		{"service-tls", verifyServiceFromCSR},
		{"refused", refuseForeignName},
		{"revoke", revokeNative},
		{"client-signers", addClientSigners},
		{"certificate-manager", renewWithManager},
		{"self-approver", approveOwnCSRs},
		{"kubernetes-signer", leaveKubernetesSigners},
		{"doctor", explainWaitingCSR},
	}
}

// follow runs a block of the production page, and returns all that it prints.
func follow(sh *shell, heading string, n int) string {
	sh.Helper()
	return sh.run(readerShell + "{\n" + sh.docs(productionPage, heading, n) + "\n} 2>&1")
}

func createProductionCluster(sh *shell) {
	sh.run(`kind create cluster --config=artifacts/kind/renamed.yaml
		kubectl apply -f testdata/prometheus-operator.yaml
		kubectl wait nodes --all --for=condition=Ready --timeout=2m`)
}

func installForProduction(sh *shell) {
	for n := range 3 {
		follow(sh, "Install", n+1)
	}
	sh.expect(`kubectl get servicemonitors,prometheusrules -n pinnace-system -l release=monitoring -o 'jsonpath={.items[*].kind}'`, "ServiceMonitor PrometheusRule")
	sh.expect(`kubectl get configmaps -n pinnace-system -l grafana_dashboard=1 -o name`, "configmap/pinnace-dashboard")
	page, err := os.ReadFile(filepath.Join(sh.root, "docs", productionPage))
	sh.check(err)
	installed := sh.run(`kubectl get prometheusrules -n pinnace-system -o 'jsonpath={..alert}'`) + " "
	for _, alert := range regexp.MustCompile("`(Pinnace\\w+)`").FindAllStringSubmatch(string(page), -1) {
		if !strings.Contains(installed, alert[1]+" ") {
			sh.Errorf("the page names the alert %s, which is not installed", alert[1])
		}
	}
}

func takeFirstBackup(sh *shell) {
	sh.Log(follow(sh, "Take the first backup", 1))
	sh.expect(`kubectl get persistentvolumes -o 'jsonpath={.items[?(@.spec.claimRef.name=="pinnace-backups")].spec.persistentVolumeReclaimPolicy}'`, "Retain")
}

func addTeam(sh *shell) {
	follow(sh, "Add a team", 1)
	sh.expectError(`kubectl get podcertificaterequests -n default`+asTeam, "forbidden")
	sh.expectError(`kubectl auth can-i create podcertificaterequests -n shop`+asTeam, "no\n")
}

func verifyTeamService(sh *shell) {
	output := follow(sh, podHeading, 1)
	wantVerified(sh, output, "api.shop.svc")
	if !strings.Contains(output, "Issued") {
		sh.Errorf("the team does not see its pod's request:\n%s", output)
	}
	verifyService(sh, connectToTeamService(sh), "api.shop.svc")
}

func connectToTeamService(sh *shell) string {
	block := sh.docs(productionPage, podHeading, 1)
	return readerShell + block[strings.LastIndex(block, "\nkubectl"):]
}

// requestOwnNames checks the page's approval rule, for a user and for a service account.
func requestOwnNames(sh *shell) {
	const asAccount = ` --as=system:serviceaccount:shop:api `
	follow(sh, nameHeading, 1)
	sh.expect(`openssl verify -CAfile cart-ca.crt -purpose sslserver -verify_hostname cart.shop.svc cart.crt`, "cart.crt: OK")
	sh.run(`pinnace certificate renew cart --force --timeout=1m` + asTeam)
	if leaked := follow(sh, nameHeading, 4); !strings.Contains(leaked, "also revoked") || !strings.Contains(leaked, "for a new key") {
		sh.Errorf("the steps for a leaked key leave a certificate or the key in use:\n%s", leaked)
	}
	sh.run(`kubectl create clusterrolebinding api --clusterrole=pinnace:certificate-requester --serviceaccount=shop:api`)
	sh.run(`pinnace certificate request account --dns=db.shop.svc,db.shop.svc.cluster.local --timeout=1m` + asAccount)
	for name, flags := range map[string]string{
		"foreign-account": `--dns=db.bank.svc` + asAccount,
		"foreign-second":  `--dns=db.shop.svc,db.bank.svc` + asTeam,
		"foreign-domain":  `--dns=db.shop.svc.example.com` + asTeam,
		"foreign-subject": `--dns=db.shop.svc --common-name=db.bank.svc` + asTeam,
		"foreign-address": `--dns=db.shop.svc --ip=192.0.2.1` + asTeam,
	} {
		sh.retry(`if pinnace certificate request ` + name + ` --timeout=3s ` + flags + `; then false; fi
			kubectl get events --field-selector=reason=WaitingForApproval,involvedObject.name=` + name + ` | grep 'in your own namespace'`)
		sh.expect(`kubectl get pcsr `+name+asTeam+`-o 'jsonpath={.status.conditions}'`, "")
		sh.expectError(`pinnace certificate approve `+name+asTeam, "forbidden")
		sh.run(`kubectl delete pcsr ` + name)
	}
}

// approveOtherName runs the requester's and the approver's commands at once, as in two terminals.
func approveOtherName(sh *shell) {
	shown := sh.run(readerShell + sh.docs(productionPage, nameHeading, 2) + ` >&2 & requester=$!
		kubectl wait --for=create --timeout=2m pcsr/store
		` + sh.docs(productionPage, nameHeading, 3) + `
		wait $requester`)
	if !strings.Contains(shown, "ada") || !strings.Contains(shown, "DNS:store.example.com") {
		sh.Errorf("the approver does not see the requester and the name:\n%s", shown)
	}
	sh.expect(`openssl verify -CAfile store-ca.crt -verify_hostname store.example.com store.crt`, "store.crt: OK")
}

// diagnoseWaitingPod causes PinnacePodCertificateWaiting, and follows the page's advice.
func diagnoseWaitingPod(sh *shell) {
	const setSigner = `kubectl patch deployment/api -n shop --type=json \
		--patch='[{"op": "replace", "path": "/spec/template/spec/volumes/0/projected/sources/0/podCertificate/signerName", "value": "NAME"}]'`
	sh.run(strings.Replace(setSigner, "NAME", "pinnace.dev/pod", 1))
	doctorReports(sh, "shop/api-")
	sh.run(strings.Replace(setSigner, "NAME", "pinnace.dev/pods", 1))
	sh.Log(sh.retry(sh.docs(productionPage, "When an alert fires", 1)))
}

// restoreFirstBackup checks that a client that started before the restore trusts a pod that starts after it.
func restoreFirstBackup(sh *shell) {
	const heading = "Restore a backup"
	_, rows, _ := strings.Cut(sh.run(sh.docs(productionPage, heading, 1)), "\n")
	name, _, _ := strings.Cut(rows, " ")
	sh.preserves(`kubectl get clustertrustbundles.certificates.k8s.io -o 'jsonpath={..trustBundle}'`, func() {
		sh.run(`NAME=` + name + `; ` + sh.docs(productionPage, heading, 2))
	})
	sh.expect(`kubectl get pcsr -o name`, "")
	sh.run(`kubectl rollout restart deployment/api -n shop; kubectl rollout status deployment/api -n shop --timeout=5m`)
	wantVerified(sh, sh.retry(connectToTeamService(sh)+` 2>&1`), "api.shop.svc")
	doctor(sh)
}
