// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

const (
	sleeper      = ` daemonsets.apps.pinnace.dev/sleeper -n demo `
	allPodsReady = `kubectl wait -n pinnace-system --for=condition=Ready pods --all; ` + etcdReady
	// The tag is not on the nodes, and the policy keeps them from asking a registry.
	wrongImage   = `--set=image.tag=missing,image.pullPolicy=Never`
	wrongFlag    = `--set='extraArgs={--no-such-flag}'`
	wrongSigners = `--values=testdata/invalid-signers.yaml`
)

func failureSteps() []step {
	return []step{
		{"cluster", createTutorialCluster},
		{"install", installSpread},
		{"new-namespace", enableNamespace},
		{"drain", func(sh *shell) { forEachWorker(sh, drainWorker) }},
		{"kill", func(sh *shell) { forEachWorker(sh, killWorker) }},
		{"failed-upgrade", rollBackAggregated(wantWorking)},
		{"lost-node", replaceLostNode},
	}
}

func installSpread(sh *shell) {
	_, use := quickStart(sh)
	sh.run(use)
	// A pod without a controller would block the drains.
	sh.run(`kubectl delete pod client -n demo`)
	sh.expect(`pinnace doctor | sed -n /placement/p`, "")
}

func enableNamespace(sh *shell) {
	sh.run(`kubectl create namespace added; ` + sh.docs(helmPage, "Upgrade", 1) + ` --set='daemonSetNamespaces={demo,added}'`)
	sh.run(sh.docs("operations/daemonsets.md", "Enable projection", 1))
	sh.run(`sed 's/namespace: demo/namespace: added/' artifacts/examples/renamed-daemonset.yaml | kubectl apply -f -
		kubectl wait daemonsets.apps.pinnace.dev/sleeper -n added --for=condition=Ready --timeout=2m`)
}

func forEachWorker(sh *shell, fail func(sh *shell, node string)) {
	for _, node := range []string{"$CLUSTER-worker", "$CLUSTER-worker2"} {
		fail(sh, node)
		sh.retry(allPodsReady)
	}
}

// wantWorking has a certificate signed, a DaemonSet's change projected and a namespace deleted.
func wantWorking(sh *shell) {
	sh.retry(`pinnace certificate request "web-$RANDOM" --dns=web.example.test --approve`)
	sh.retry(`value=$RANDOM; kubectl label --overwrite` + sleeper + `check=$value
		kubectl wait daemonsets.apps/sleeper -n demo --for="jsonpath={.metadata.labels.check}=$value"`)
	sh.run(`kubectl create namespace unrelated; kubectl delete namespace unrelated`)
}

// moveConnectionTo gives a node the replica to which kube-apiserver is connected, by making it the only one for a while.
func moveConnectionTo(sh *shell, node string) {
	onNode := `kubectl get -o name` + serverPods + `--field-selector=spec.nodeName=` + node
	others := ` --selector="kubernetes.io/hostname!=` + node + `"`
	sh.run(`kubectl cordon` + others)
	if sh.run(onNode) == "" {
		sh.run(`kubectl delete -n pinnace-system "$(kubectl get -o name` + serverPods + `| tail -1)"`)
		sh.retry(onNode + ` | grep .; ` + allPodsReady)
	}
	sh.run(`kubectl cordon ` + node + `; kubectl delete` + serverPods + `--field-selector="spec.nodeName!=` + node + `"`)
	sh.retry(`kubectl get` + sleeper)
	sh.run(`kubectl uncordon` + others)
	sh.retry(allPodsReady)
	sh.run(`kubectl uncordon ` + node)
}

func drainWorker(sh *shell, node string) {
	moveConnectionTo(sh, node)
	outage := underWrites(sh, "kubectl", "apps.pinnace.dev", func() {
		sh.run(`kubectl drain --ignore-daemonsets --timeout=3m ` + node)
		wantWorking(sh)
	})
	if outage > 1 {
		sh.Errorf("%d consecutive writes failed", outage)
	}
	sh.run(`kubectl uncordon ` + node)
}

func killWorker(sh *shell, node string) {
	moveConnectionTo(sh, node)
	underWrites(sh, "kubectl", "apps.pinnace.dev", func() {
		sh.run(`docker kill ` + node)
		sh.retry(`kubectl wait --for=condition=Ready=Unknown node ` + node)
		wantWorking(sh)
	})
	sh.run(`docker start ` + node)
}

func replaceLostNode(sh *shell) {
	const node = "$CLUSTER-worker2"
	member := sh.run(`kubectl get pods -n pinnace-system -l app.kubernetes.io/name=pinnace-etcd -o 'jsonpath={..metadata.name}' --field-selector=spec.nodeName=` + node)
	sh.preserves(storedWrites, func() {
		sh.run(`docker kill ` + node)
		doctorReports(sh, "kubectl delete node")
		sh.run(`NODE=` + node + `; ` + sh.docs(etcdPage, "A node that is gone", 1))
		sh.run(`MEMBER=` + member + `; ` + sh.docs(etcdPage, "One lost volume", 1))
		sh.retry(etcdReady)
	})
	sh.Log(sh.retry(`pinnace doctor | grep "holds etcd's quorum"`))
}

func rollBackAggregated(check func(*shell)) func(*shell) {
	return func(sh *shell) {
		rollBackFailedUpgrades(sh, "pinnace-system", `helm rollback pinnace -n pinnace-system --wait`, check)
	}
}

func rollBackStandalone(sh *shell) {
	rollBackFailedUpgrades(sh, "pinnace-standalone", sh.docs(helmPage, "Standalone", 2), signStandalone)
}

// rollBackFailedUpgrades checks that "helm rollback" alone brings back every pod.
func rollBackFailedUpgrades(sh *shell, namespace, rollBack string, check func(*shell)) {
	release := ` pinnace -n ` + namespace + ` `
	waiting := `kubectl get pods -o 'jsonpath={..state.waiting.reason} {..containerStatuses[*].state.terminated.reason}' -n ` + namespace
	for _, values := range []string{wrongImage, wrongFlag, wrongSigners} {
		sh.run(`helm upgrade` + release + chartPath + ` --reset-then-reuse-values ` + values)
		sh.retry(waiting + ` | grep -E 'Err|BackOff'`)
		sh.run(rollBack)
		sh.eventually(waiting, "")
		check(sh)
	}
}
