// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"strings"
)

// workloads is a script whose output changes if a native DaemonSet or pod in the "demo" namespace is replaced or deleted.
const workloads = `kubectl get daemonsets.apps,pods -n demo` + uids

// keysAndData is a script whose output must not change during an upgrade or a reinstallation.
var keysAndData = secretChecksum("pinnace-serving pinnace-etcd-server pinnace-etcd-client pinnace-ca-devices pinnace-ca-pods pinnace-projection") +
	`; kubectl get` + agent + uids + `; ` + workloads

func installStandaloneChart(sh *shell) {
	sh.run(sh.docs(helmPage, "Standalone", 1))
	signStandalone(sh)
	const upgrade = `helm upgrade pinnace artifacts/charts/pinnace -n pinnace-standalone --set='extraArgs={--v=1}'`
	sh.expectError(upgrade, "would hide the stored objects")
	const toExternal = upgrade + ` --reset-then-reuse-values --dry-run=server --set='etcd.external.servers={https://etcd.example:2379}'`
	sh.expectError(toExternal, "add --move-embedded-etcd to extraArgs")
	sh.run(toExternal + ` --set='extraArgs={--move-embedded-etcd}' > /dev/null`)
	sh.preserves(`standalone get csr`+certificates, func() { sh.run(upgrade + ` --reset-then-reuse-values; ` + awaitStandalone) })
}

// installTakeoverChart checks that Pinnace's signer and kube-controller-manager's signer both work in the same cluster.
func installTakeoverChart(sh *shell) {
	sh.run(sh.docs(takeoverPage, "Install", 1) + ` --values=testdata/approval.yaml`)
	signAutomatically(sh, "certificates.k8s.io")
	signTakeover(sh)
}

// installWithExternalEtcd redeploys the previous step's etcd outside Helm. It then installs the chart, configured to use that
// etcd.
func installWithExternalEtcd(sh *shell) {
	sh.retry(`kubectl apply -f testdata/agent.yaml`)
	stopChart(sh)
	sh.run(`kubectl apply -k artifacts/overlays/renamed --selector=app.kubernetes.io/name=pinnace-etcd`)
	var servers []string
	for member := range 3 {
		servers = append(servers, fmt.Sprintf("https://pinnace-etcd-%d.pinnace-etcd.pinnace-system.svc:2379", member))
	}
	sh.run(`ETCD_SERVERS=` + strings.Join(servers, ",") + `; ` + sh.docs(helmPage, "External etcd", 2) + ` --values=testdata/approval.yaml`)
	// This release uses a different etcd key prefix, so it has the earlier release's CA keys, but not its database.
	acceptLostDatabase(sh)
	signAutomatically(sh, "certificates.pinnace.dev")
	sh.expect(`kubectl get daemonsets.apps.pinnace.dev -o name`, "")
}

func upgradeChart(sh *shell) {
	sh.preserves(keysAndData, func() {
		rollOut(sh, sh.docs(helmPage, "Upgrade", 1)+` --values=testdata/approval.yaml --set=crl.enabled=true`)
	})
	downloadCRL(sh)
	signAutomatically(sh, "certificates.pinnace.dev")
	// Replace one pod. The remaining pods must trust its certificate, which the new leader issues.
	sh.run(`kubectl delete pods -n demo -l app=greeter --field-selector=spec.nodeName=$CLUSTER-worker`)
	sh.eventually(`kubectl get pods -n demo -l app=greeter -o 'jsonpath={..containerStatuses[0].ready}'`, "true true true")
	callGreeters(sh)
}

func rollBackChart(sh *shell) {
	sh.preserves(keysAndData, func() { rollOut(sh, `helm rollback pinnace -n pinnace-system --wait`) })
}

// refuseInvalidSigners checks that Helm fails and rolls back, while the old replicas serve.
func refuseInvalidSigners(sh *shell) {
	replicas := `kubectl get` + serverPods + `-o 'jsonpath={.items[*].metadata.uid} {..restartCount}'`
	before := sh.run(replicas)
	sh.expectError(sh.docs(helmPage, "Upgrade", 1)+` --rollback-on-failure --timeout=45s `+wrongSigners, "rolled back")
	sh.eventually(replicas, before)
	signRenamed(sh)
}

func stopChart(sh *shell) {
	sh.run(sh.docs(helmPage, "Uninstall", 1))
	sh.eventually(`kubectl get pods -n pinnace-system -o name`, "")
}

// reinstall uninstalls the chart, runs a script in each etcd volume, and installs the chart again.
func reinstall(sh *shell, script string) {
	stopChart(sh)
	sh.run(`for n in 0 1 2; do in_volume pinnace-system data-pinnace-etcd-$n '` + script + `'; done`)
	sh.run(sh.docs(helmPage, "Install", 1) + ` --values=examples/mtls/values.yaml`)
}

func reinstallChart(sh *shell) {
	sh.preserves(keysAndData, func() { reinstall(sh, "cp -a data backup") })
}

// restoreEtcd checks that restoring the previous step's etcd backup does not roll back a running DaemonSet.
func restoreEtcd(sh *shell) {
	updateAgent(sh, "v2", openPort)
	awaitAgent(sh, "v2 v2 v2", 3, 3)
	sh.preserves(workloads, func() {
		reinstall(sh, "rm -r data; mv backup data")
		sh.eventually(`kubectl get`+agent+projectedReason, "SourceOutdated")
	})
	adoptAgent(sh)
	awaitAgent(sh, "v1 v1 v1", 3, 3)
}

func emptyEtcd(sh *shell) {
	sh.preserves(workloads, func() {
		reinstall(sh, "rm -r data")
		sh.retry(`kubectl get events -n demo --field-selector=reason=SourceMissing,involvedObject.name=greeter -o name | grep .`)
		recreateAgent(sh)
	})
	acceptLostDatabase(sh)
	doctor(sh)
}

func acceptLostDatabase(sh *shell) {
	doctorReports(sh, "accept-loss --database")
	sh.run(`pinnace accept-loss --database --service=pinnace-system/pinnace`)
}

func uninstallChart(sh *shell) {
	sh.preserves(workloads, func() { stopChart(sh) })
	sh.run(sh.docs(helmPage, "Uninstall", 2))
	sh.eventually(workloads, "")
	sh.expect(`kubectl get clustertrustbundles --field-selector=spec.signerName=example.com/pods -o name`, "")
	checkUninstalled(sh)
}
