// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import "strings"

const (
	serverPods      = " pods -l app.kubernetes.io/name=pinnace -n pinnace-system "
	awaitStandalone = "kubectl rollout status statefulset/pinnace -n pinnace-standalone"
	certificates    = ` -o 'jsonpath={..status.certificate}'`
)

func doctor(sh *shell) { sh.Log(sh.retry(`pinnace doctor`)) }

func wantPriorityLevels(sh *shell) {
	sh.retry(`{ pinnace doctor || true; } | grep 'ok  *flow-control'`)
}

func createOlderHost(sh *shell) {
	sh.run(`kind create cluster --config=testdata/older-host.yaml; kind load docker-image pinnace:dev`)
	sh.expectError(`kubectl get --raw /apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicies`, "NotFound")
}

func backUpAndRestore(sh *shell) {
	sh.preserves(`standalone get csr`+certificates, func() {
		sh.run(`HOME=$PWD; ` + sh.docs(kustomizePage, "Standalone", 4))
		sh.run(`standalone delete csr --all`)
		signStandalone(sh)
		sh.run(`HOME=$PWD; ` + sh.docs(kustomizePage, "Standalone", 5))
	})
}

func restartNode(sh *shell, namespace string) {
	pod := sh.run(`kubectl get pods -l app.kubernetes.io/name=pinnace -o 'jsonpath={.items[0].metadata.name}' -n ` + namespace)
	get := `kubectl get --request-timeout=10s pod ` + pod + ` -n ` + namespace
	getContainer := get + ` -o 'jsonpath={.status.containerStatuses[0].containerID}'`
	before := sh.run(getContainer)
	sh.run(`docker restart ` + sh.run(get+` -o 'jsonpath={.spec.nodeName}'`))
	// Wait for a new container ID first, because pods keep their old Ready status until the kubelet has restarted.
	sh.retry(getContainer + ` | grep -v ` + before)
	sh.retry(`kubectl wait --for=condition=Ready pods --all -n ` + namespace)
}

func restartStandalone(sh *shell) {
	sh.preserves(`standalone get csr`+certificates, func() { restartNode(sh, "pinnace-standalone") })
	signStandalone(sh)
}

func restartTakeover(sh *shell) {
	sh.preserves(`kubectl get csr --field-selector=spec.signerName=`+clientSigner+certificates, func() { restartNode(sh, "pinnace-system") })
	signTakeover(sh)
}

func restartRenamed(sh *shell) {
	sh.preserves(`kubectl get `+renamedCSRs+certificates, func() { restartNode(sh, "pinnace-system") })
	signRenamed(sh)
	sh.retry(`kubectl wait --for=condition=Ready pods --all -n demo`)
	callGreeters(sh)
}

// deleteOverlay follows the manual, and checks that the namespace's volumes and Secrets stay until the namespace is deleted.
func deleteOverlay(sh *shell, overlay, base, namespace string) {
	local := strings.NewReplacer("overlays/renamed", "overlays/"+overlay, "pinnace-system", namespace, "artifacts/aggregated", "artifacts/"+base)
	sh.expectError(`kubectl delete --dry-run=server namespace `+namespace, "CA keys and volumes")
	sh.preserves(`kubectl get secrets,persistentvolumeclaims -n `+namespace+uids, func() {
		sh.run(local.Replace(sh.docs(kustomizePage, "Uninstall", 1)))
		sh.eventually(`kubectl get pods -o name -n `+namespace, "")
	})
	sh.run(local.Replace(sh.docs(kustomizePage, "Uninstall", 2)))
	sh.expect(`kubectl get --ignore-not-found -o name -k artifacts/overlays/`+overlay, "")
}

func uninstallStandalone(sh *shell) {
	deleteOverlay(sh, "standalone-nodeport", "standalone", "pinnace-standalone")
}

func uninstallOverlay(overlay string) func(*shell) {
	return func(sh *shell) {
		deleteOverlay(sh, overlay, "aggregated", "pinnace-system")
		checkUninstalled(sh)
	}
}

// checkUninstalled checks that no Pinnace objects remain. It also deletes namespaces, because a leftover APIService or finalizer
// would make that deletion hang.
func checkUninstalled(sh *shell) {
	sh.expect(`kubectl get apiservices,flowschemas,prioritylevelconfigurations,clusterroles,clusterrolebindings,roles,rolebindings -A -l app.kubernetes.io/name=pinnace -o name`, "")
	sh.run(`kubectl create namespace empty; kubectl delete namespace empty demo --ignore-not-found`)
}
