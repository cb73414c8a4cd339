// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

const apiServicesAvailable = `kubectl get apiservices -l app.kubernetes.io/name=pinnace -o 'jsonpath={..conditions[0].status}'`

// checkQuotasDuringOutage restarts kube-controller-manager, and leaves the namespace "limited".
func checkQuotasDuringOutage(sh *shell) {
	const leader = `kubectl get lease kube-controller-manager -n kube-system -o 'jsonpath={.spec.holderIdentity}'`
	sh.eventually(apiServicesAvailable, "False False False")
	before := sh.run(leader)
	sh.run(`docker exec "$CLUSTER-control-plane" pkill -x kube-controller`)
	sh.retry(`leader=$(` + leader + `); [[ -n $leader && $leader != ` + before + ` ]]`)

	sh.run(`kubectl create namespace limited; kubectl create quota limits -n limited --hard=secrets=1`)
	sh.eventually(`kubectl get quota limits -n limited -o 'jsonpath={.status.used.secrets}'`, "0")
	sh.run(`kubectl create secret generic first -n limited`)
	sh.expectError(`kubectl create secret generic second -n limited`, "exceeded quota")
	sh.run(`kubectl delete secret first -n limited`)
	sh.retry(`kubectl create secret generic second -n limited`)
}

// replaceServiceAccountKey invalidates the token of every pod.
func replaceServiceAccountKey(sh *shell) {
	sh.run(`docker exec "$CLUSTER-control-plane" sh -ec 'rm /etc/kubernetes/pki/sa.*; kubeadm init phase certs sa; pkill -9 -x kube-apiserver'`)
	doctorReports(sh, "kube-apiserver rejects the credential of pinnace-")
	checkQuotasDuringOutage(sh)
	sh.run(`kubectl delete pods -n kube-system -l k8s-app --wait=false; kubectl delete` + serverPods)
	sh.eventually(apiServicesAvailable, "True True True")
	doctor(sh)
}
