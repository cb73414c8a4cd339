// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"strings"
)

const (
	agent       = " daemonsets.apps.pinnace.dev/agent -n demo "
	nativeAgent = " daemonsets.apps/agent -n demo "
	agentPods   = " pods -l app=agent -n demo "
	// uids makes kubectl print UIDs and deletion timestamps, so that the output changes if an object is replaced or terminating.
	uids            = ` -o 'jsonpath={..metadata.uid}{..metadata.deletionTimestamp}'`
	projectedReason = ` -o 'jsonpath={.status.conditions[?(@.type=="Projected")].reason}'`
)

// The agent's readiness probe succeeds only on openPort.
const (
	openPort   = 8443
	closedPort = 1
)

// awaitAgent waits until the agent's pods run the given versions, which must be sorted. It also waits for Pinnace to copy their
// status to the apps.pinnace.dev DaemonSet.
func awaitAgent(sh *shell, versions string, ready, updated int) {
	sh.Helper()
	sh.eventually(`kubectl get`+agentPods+`--sort-by=.metadata.labels.version -o 'jsonpath={..metadata.labels.version}'`, versions)
	generation := sh.run(`kubectl get` + agent + `-o 'jsonpath={.metadata.generation}'`)
	sh.eventually(`kubectl get`+agent+
		`--template='{{with .status}}generation={{.observedGeneration}} ready={{.numberReady}} updated={{or .updatedNumberScheduled 0}}{{end}}'`,
		fmt.Sprintf("generation=%s ready=%d updated=%d", generation, ready, updated))
}

func createAgent(sh *shell) {
	sh.run(`kubectl apply -n demo -f testdata/agent.yaml`)
	awaitAgent(sh, "v1 v1 v1", 3, 3)
}

func adoptAgent(sh *shell) {
	sh.run(`kubectl annotate` + agent + `projection.pinnace.dev/adopt=true`)
	sh.eventually(`kubectl get`+agent+projectedReason, "Synced")
}

func updateAgent(sh *shell, version string, probePort int) {
	sh.run(fmt.Sprintf(`kubectl patch %s --patch='spec: {template: {metadata: {labels: {version: %s}},
		spec: {containers: [{name: agent, readinessProbe: {tcpSocket: {port: %d}}}]}}}'`, agent, version, probePort))
}

func setUpdateStrategy(sh *shell, strategy string) {
	sh.run(`kubectl patch` + agent + `--patch='spec: {updateStrategy: {` + strategy + `}}'`)
}

// updateWithMaxUnavailable checks that a rollout whose pods never become ready stops after replacing maxUnavailable pods.
func updateWithMaxUnavailable(sh *shell) {
	setUpdateStrategy(sh, "rollingUpdate: {maxUnavailable: 2}")
	updateAgent(sh, "unready", closedPort)
	awaitAgent(sh, "unready unready v1", 1, 2)
	updateAgent(sh, "v2", openPort)
	awaitAgent(sh, "v2 v2 v2", 3, 3)
}

func updateWithMaxSurge(sh *shell) {
	setUpdateStrategy(sh, "rollingUpdate: {maxUnavailable: 0, maxSurge: 1}")
	updateAgent(sh, "unready", closedPort)
	// The status counts only the oldest pod on each node, so it does not report the surge pod as updated.
	awaitAgent(sh, "unready v2 v2 v2", 3, 0)
	updateAgent(sh, "v3", openPort)
	awaitAgent(sh, "v3 v3 v3", 3, 3)
}

// restartThroughCopy checks that kubectl can restart the pods, and that a change which Pinnace would revert costs no pod.
func restartThroughCopy(sh *shell) {
	before := strings.Fields(sh.run(`kubectl get` + agentPods + `-o name`))
	sh.run(`kubectl rollout restart` + nativeAgent + `; kubectl rollout status` + nativeAgent + `--timeout=3m`)
	awaitAgent(sh, "v3 v3 v3", 3, 3)
	sh.expect(`kubectl get -n demo --ignore-not-found -o name `+strings.Join(before, " "), "")
	sh.preserves(`kubectl get`+agentPods+uids, func() {
		sh.expectError(`kubectl set image`+nativeAgent+`agent=other`, "Pinnace would revert the change")
		sh.run(`kubectl wait` + agent + `--for=condition=Ready`)
	})
}

func updateOnDelete(sh *shell) {
	setUpdateStrategy(sh, "type: OnDelete, rollingUpdate: null")
	updateAgent(sh, "v4", openPort)
	awaitAgent(sh, "v3 v3 v3", 3, 0)
	sh.run(`kubectl delete` + agentPods + `--field-selector=spec.nodeName=$CLUSTER-worker`)
	awaitAgent(sh, "v3 v3 v4", 3, 1)
}

func drainNode(sh *shell) {
	const node = "$CLUSTER-worker"
	sh.preserves(`kubectl get`+agentPods+uids, func() {
		sh.run(`kubectl drain --ignore-daemonsets ` + node)
		signRenamed(sh)
		sh.run(`kubectl uncordon ` + node)
	})
}

func requireNativePermission(sh *shell) {
	const update = `kubectl patch` + agent + `--as=author --patch='spec: {minReadySeconds: 1}'`
	grant := func(resource string) {
		sh.run(fmt.Sprintf(`kubectl create role %[1]s -n demo --verb=get,patch --resource=%[1]s
			kubectl create rolebinding %[1]s -n demo --role=%[1]s --user=author`, resource))
		sh.retry(`kubectl auth can-i patch -n demo --as=author ` + resource)
	}
	grant("daemonsets.apps.pinnace.dev")
	sh.expectError(update, "Forbidden")
	grant("daemonsets.apps")
	sh.retry(update)
	sh.eventually(`kubectl get`+nativeAgent+`-o 'jsonpath={.spec.minReadySeconds}'`, "1")

	sh.run(`kubectl apply -n default -f testdata/agent.yaml`)
	sh.eventually(`kubectl get -n default -f testdata/agent.yaml`+projectedReason, "NamespaceNotEnabled")
	sh.expect(`kubectl get daemonsets.apps -n default -o name`, "")
}

// deleteWithPodHeld deletes the agent DaemonSet. It calls the check function while a finalizer blocks deletion of the last pod.
func deleteWithPodHeld(sh *shell, cascade string, check func()) {
	pod := sh.run(`kubectl get` + agentPods + `-o name --field-selector=spec.nodeName=$CLUSTER-worker`)
	sh.run(`kubectl patch -n demo ` + pod + ` --patch='metadata: {finalizers: [example.com/hold]}'`)
	sh.run(`kubectl delete` + agent + `--wait=false --cascade=` + cascade)
	sh.eventually(`kubectl get`+agentPods+`-o name`, pod)
	check()
	sh.run(`kubectl patch -n demo ` + pod + ` --patch='metadata: {finalizers: null}'`)
	sh.eventually(`kubectl get`+agentPods+`-o name; kubectl get --ignore-not-found`+agent+nativeAgent, "")
}

func deleteInBackground(sh *shell) {
	deleteWithPodHeld(sh, "background", func() { sh.eventually(`kubectl get --ignore-not-found`+agent, "") })
}

func deleteInForeground(sh *shell) {
	createAgent(sh)
	deleteWithPodHeld(sh, "foreground", func() { sh.run(`kubectl get` + agent + nativeAgent) })
}

func deleteAndOrphan(sh *shell) {
	createAgent(sh)
	sh.preserves(`kubectl get`+nativeAgent+uids+`; kubectl get`+agentPods+uids, func() {
		sh.run(`kubectl delete` + agent + `--cascade=orphan`)
		recreateAgent(sh)
	})
}

// recreateAgent checks that a new Pinnace DaemonSet adopts an existing apps/v1 DaemonSet only when the user requests adoption.
func recreateAgent(sh *shell) {
	sh.retry(`(! kubectl apply -n demo -f testdata/agent.yaml) 2>&1 | grep 'the native DaemonSet "agent" already exists'`)
	sh.run(`kubectl annotate --local -f testdata/agent.yaml projection.pinnace.dev/adopt=true -o yaml | kubectl apply -n demo -f -`)
	sh.eventually(`kubectl get`+agent+projectedReason, "Synced")
}
