// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"strings"
)

const (
	etcdPage = "operations/etcd.md"
	// etcdReady waits until all members pass etcd's readiness check, which a learner does not.
	etcdReady = `kubectl wait -n pinnace-system --for=condition=Ready pod/pinnace-etcd-{0,1,2}`
	// etcdServersUp prints pinnace_etcd_endpoint_up for each member, from one replica.
	etcdServersUp = `ip=$(kubectl get` + serverPods + `-o 'jsonpath={.items[0].status.podIP}')
		docker exec "$CLUSTER-control-plane" kubectl --kubeconfig=/etc/kubernetes/admin.conf --server="https://$ip:7443" \
			--insecure-skip-tls-verify get --raw /metrics | awk '/^pinnace_etcd_endpoint_up/ {printf "%s ", $2}'`
	storedWrites = `kubectl get controllerrevisions.apps.pinnace.dev --request-timeout=30s --chunk-size=20 -o name | cksum`
)

func createOneNodeCluster(sh *shell) {
	sh.run(`kind create cluster; kind load docker-image pinnace:dev`)
}

// doctorReports waits until pinnace doctor fails with a finding that contains the text.
func doctorReports(sh *shell, text string) {
	sh.Log(sh.retry(`if pinnace doctor > doctor.txt; then false; fi; grep -F '` + text + `' doctor.txt`))
}

// restartControllersWithoutQuorum checks that the host's quota controller starts while Pinnace cannot list its kinds.
func restartControllersWithoutQuorum(sh *shell) {
	// The cordon keeps the two members from coming back.
	sh.run(`kubectl cordon "$CLUSTER-control-plane"; kubectl delete pods -n pinnace-system pinnace-etcd-1 pinnace-etcd-2`)
	checkQuotasDuringOutage(sh)
	doctorReports(sh, "etcd has no quorum")

	sh.run(`kubectl delete namespace limited --wait=false; kubectl uncordon "$CLUSTER-control-plane"`)
	sh.retry(etcdReady)
	sh.eventually(apiServicesAvailable, "True True True")
	sh.eventually(`kubectl get namespace limited --ignore-not-found`, "")
}

// loseOneVolume replaces the volume of the member that created the cluster, which is usually the leader.
func loseOneVolume(sh *shell) {
	sh.eventually(etcdServersUp, "1 1 1")
	outage := underWrites(sh, "kubectl", "apps.pinnace.dev", func() {
		// The cordon keeps etcd degraded until it has been reported.
		sh.run(`kubectl cordon "$CLUSTER-control-plane"; MEMBER=pinnace-etcd-0; ` + sh.docs(etcdPage, "One lost volume", 1))
		doctorReports(sh, "another member fails: pinnace-etcd-0 cannot be scheduled")
		sh.eventually(etcdServersUp, "0 1 1")
		sh.run(`kubectl uncordon "$CLUSTER-control-plane"`)
		sh.retry(etcdReady)
	})
	if outage > 1 {
		sh.Errorf("%d consecutive writes failed", outage)
	}
	sh.Log(sh.run(`kubectl logs pinnace-etcd-0 -n pinnace-system -c prepare | grep 'Joined the cluster as voting member'`))
	sh.eventually(etcdServersUp, "1 1 1")
	doctor(sh)
}

// restartEtcd replaces the pods of etcd and Pinnace at the same time, as a new Pinnace image does.
func restartEtcd(sh *shell) {
	rollOut(sh, `kubectl rollout restart -n pinnace-system statefulset/pinnace-etcd deployment/pinnace
		kubectl rollout status -n pinnace-system statefulset/pinnace-etcd`)
}

func loseTwoVolumes(sh *shell) {
	sh.preserves(storedWrites, func() {
		sh.run(`kubectl cordon "$CLUSTER-control-plane"`)
		for _, member := range []string{"pinnace-etcd-1", "pinnace-etcd-2"} {
			sh.run(`MEMBER=` + member + `; ` + sh.docs(etcdPage, "One lost volume", 1))
		}
		sh.run(`kubectl uncordon "$CLUSTER-control-plane"`)
		doctorReports(sh, "etcd has no quorum")
		doctorReports(sh, "only pinnace-etcd-0 (member ID")
		id := sh.run(`grep -o 'member ID [0-9a-f]*' doctor.txt | tail -1`)
		sh.run(fmt.Sprintf("SURVIVOR=pinnace-etcd-0 MEMBER_ID=%s; %s", strings.TrimPrefix(id, "member ID "), sh.docs(etcdPage, "Two lost volumes", 1)))
		sh.retry(etcdReady)
	})
	// The running replicas must accept writes and see them, although the revision has jumped.
	underWrites(sh, "kubectl", "apps.pinnace.dev", func() {
		sh.eventually(etcdServersUp, "1 1 1")
		doctor(sh)
	})
}

// replaceEtcdCertificates starts from certificates that were replaced under the running pods.
func replaceEtcdCertificates(sh *shell) {
	sh.preserves(storedWrites, func() {
		sh.run(`artifacts/components/etcd/certificates.sh | kubectl replace --force -f -`)
		doctorReports(sh, "these pods still trust only the old one")
		before := sh.run(secretChecksum(etcdSecrets))
		// The next step needs the small quota.
		sh.run(sh.docs(etcdPage, "Replace the certificates", 1) + ` --set=etcd.quotaBytes=33554432`)
		sh.run(sh.docs(etcdPage, "Replace the certificates", 2))
		sh.expectError(`helm rollback pinnace -n pinnace-system`, "has no")
		if sh.run(secretChecksum(etcdSecrets)) == before {
			sh.Error("the certificates are unchanged")
		}
	})
	doctor(sh)
}

// fillEtcd checks that deleting objects is enough to free a full database.
func fillEtcd(sh *shell) {
	const create = `printf '{"apiVersion": "apps.pinnace.dev/v1", "kind": "ControllerRevision", "revision": 1, "data": {"a": "%0900000d"},
		"metadata": {"generateName": "large-", "labels": {"large": "true"}}}' 0 | kubectl create --validate=false -f -`
	sh.preserves(storedWrites, func() {
		for range 2 {
			sh.retry(create)
			sh.expectError(`for _ in {1..50}; do `+create+`; done`, "database space exceeded")
			sh.retry(`kubectl delete controllerrevisions.apps.pinnace.dev -l large`)
		}
	})
	sh.retry(`pinnace certificate request after-full --dns=web.example.test --approve`)
}
