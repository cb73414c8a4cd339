// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"strings"
	"time"
)

// isolateEtcd checks that an unrelated pod cannot connect to etcd, in Pinnace's namespace or in another. A policy of the test's own
// shows whether the cluster enforces any, so that a missing policy of Pinnace's cannot cause a skip.
func isolateEtcd(sh *shell) {
	sh.run(`kind load docker-image pinnace-mtls:dev; kubectl apply -f testdata/unrelated.yaml`)
	defer sh.run(`kubectl delete -f testdata/unrelated.yaml --now`)
	sh.run(`kubectl wait pods -A -l app=unrelated --for=condition=Ready --timeout=5m`)
	isolated := sh.run(`kubectl get pod isolated -n default -o 'jsonpath={.status.podIP}'`) + ":8443"
	for deadline := time.Now().Add(time.Minute); connects(sh, "default", isolated); time.Sleep(5 * time.Second) {
		if time.Now().After(deadline) {
			sh.Skip("the cluster does not enforce NetworkPolicies")
		}
	}

	sh.retry(etcdReady)
	member := sh.run(`kubectl get pod pinnace-etcd-0 -n pinnace-system -o 'jsonpath={.status.podIP}'`)
	for _, namespace := range []string{"default", "pinnace-system"} {
		// The port for metrics is open to all, which shows that there is a route.
		for port, want := range map[string]bool{"2379": false, "2380": false, "2381": true} {
			if got := connects(sh, namespace, member+":"+port); got != want {
				sh.Errorf("a pod in %s connects to etcd's port %s: %t, want %t", namespace, port, got, want)
			}
		}
	}
}

// connects reports whether the unrelated pod in a namespace can open a TCP connection. Its request always fails, at the latest
// for lack of a certificate. A network plugin can reject the packets or drop them.
func connects(sh *shell, namespace, address string) bool {
	sh.Helper()
	out := sh.run(`kubectl exec unrelated -n ` + namespace + ` -- /mtls call ` + address + ` 2>&1 || true`)
	if !strings.Contains(out, `Get "https://`+address) {
		sh.Fatalf("the pod sent no request: %s", out)
	}
	return !strings.Contains(out, "dial tcp") && !strings.Contains(out, "Client.Timeout")
}
