// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
)

func TestOutageCauses(t *testing.T) {
	t.Parallel()
	ready := serverPod(time.Hour)
	onHost := serverPod(time.Hour, "--secure-port=9443")
	onHost.Spec.HostNetwork = true
	unready := serverPod(0)
	unready.Status.Phase = corev1.PodRunning
	member := func(name string, status corev1.PodStatus) *corev1.Pod {
		return &corev1.Pod{Status: status,
			Namespace: "pinnace-system", Name: "pinnace-etcd-" + name, Labels: map[string]string{"app.kubernetes.io/name": "pinnace-etcd"}}
	}
	const noPod = "no pod behind Service pinnace-system/pinnace is ready"
	for name, test := range map[string]struct {
		// failure is the message of a failed discovery check. Without one, the Service has no endpoints.
		failure, readyz string
		pods            []runtime.Object
		want            string
	}{
		"ExternalName with aggregator routing": {
			failure: `unsupported service type "ExternalName"`,
			want: "kube-apiserver has --enable-aggregator-routing, and so connects only to endpoints, which an ExternalName Service lacks " +
				`(unsupported service type "ExternalName") → replace it with a ClusterIP Service that has the APIServices' port and no selector, ` +
				"and add an EndpointSlice with the server's port and an IP address other than loopback; or start kube-apiserver without that flag",
		},
		"a firewall": {
			failure: "i/o timeout", pods: []runtime.Object{ready},
			want: "to TCP port 7443 of the pods in firewalls and NetworkPolicies; if the control plane has no route to pods, " +
				"run them with hostNetwork; see docs/operations/helm-values.md#host-network",
		},
		"an overlay network": {
			failure: "Address is not allowed", pods: []runtime.Object{ready}, want: "with hostNetwork; see docs/operations/helm-values.md#host-network",
		},
		"a firewall on the nodes": {
			failure: "i/o timeout", pods: []runtime.Object{onHost}, want: "to TCP port 9443 of the nodes, because the pods use hostNetwork",
		},
		"bundled etcd": {
			pods: []runtime.Object{unready, member("0", ready.Status), member("1", unready.Status)},
			want: noPod + ", because the bundled etcd has no quorum → see the etcd check",
		},
		"bundled etcd, behind a NodePort Service": {
			failure: "connection refused", pods: []runtime.Object{unready, member("0", unready.Status)},
			want: ", because the bundled etcd has no quorum → see the etcd check",
		},
		"external etcd": {
			pods: []runtime.Object{unready}, readyz: "[+]ping ok\n[-]etcd failed: reason withheld\n",
			want: noPod + ", because pinnace-0 cannot use its etcd → " +
				"check the etcd in --etcd-servers, the pods' connection to it, and their client certificate",
		},
		"rejected token": {
			pods: []runtime.Object{unready}, readyz: "[+]etcd ok\n[-]access-reviews failed: reason withheld\n",
			want: noPod + ", because kube-apiserver rejects the credential of pinnace-0, or refuses its access reviews → " +
				"if the cluster's service account key or the ServiceAccount was replaced, delete the pods, or renew the credential in --kubeconfig; " +
				"otherwise check the log, and the binding to system:auth-delegator",
		},
		"refused discovery": {
			failure: "bad status 503", pods: []runtime.Object{ready},
			want: "the server is not ready (bad status 503) → check its storage and its log: kubectl --namespace pinnace-system get pods,events",
		},
		"not etcd": {
			pods:   []runtime.Object{unready, member("0", ready.Status), member("1", ready.Status)},
			readyz: "[+]etcd ok\n[-]informer-sync failed: reason withheld\n",
			want:   noPod + " → check the pods, and their etcd, without which none is ready: kubectl --namespace pinnace-system get pods,events",
		},
	} {
		reason := "FailedDiscoveryCheck"
		if test.failure == "" {
			reason = "MissingEndpoints"
		}
		cluster := newFakeCluster([]any{remoteAPIService("apps.pinnace.dev", "False", reason, test.failure)}, map[string]any{
			"/api/v1/namespaces/pinnace-system/pods/https:pinnace-0:7443/proxy/readyz": &doctor.Response{
				Code: http.StatusInternalServerError, Body: []byte(test.readyz),
			},
		}, append(test.pods, service(corev1.ServiceSpec{Selector: ready.Labels}))...)
		if got := findingsOf(cluster.report(t), "availability"); !strings.HasPrefix(got, "problem ") || !strings.HasSuffix(got, test.want) {
			t.Errorf("%s: got\n%s\nwant a problem that ends with\n%s", name, got, test.want)
		}
	}
}

func TestUnschedulableReplica(t *testing.T) {
	t.Parallel()
	pending := serverPod(0)
	pending.Name = "pinnace-1"
	pending.Spec.HostNetwork = true
	pending.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "no free ports"}}
	cluster := newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, nil,
		service(corev1.ServiceSpec{Selector: pending.Labels}), serverPod(time.Hour), pending)
	const want = `warning 1 of 2 pods are ready; pinnace-1 cannot be scheduled: "no free ports" → provide a node for it; ` +
		"with hostNetwork, each replica needs its own node, on which its ports are free: " +
		"kubectl --namespace pinnace-system describe pod pinnace-1"
	if got := findingsOf(cluster.report(t), "readiness"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
