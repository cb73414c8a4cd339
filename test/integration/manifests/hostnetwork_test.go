// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestChartUsesHostNetwork(t *testing.T) {
	t.Parallel()
	out := renderChart(t, "--set=hostNetwork=true,securePort=9443,backup.schedule=@daily,backup.volume.nfs.server=nas",
		"--set=crl.enabled=true,crl.containerPort=9080,acme.enabled=true,acme.containerPort=9444")
	deployment := objectOf[appsv1.Deployment](t, out, "Deployment/pinnace-system/pinnace")
	pod := deployment.Spec.Template.Spec
	if !pod.HostNetwork || pod.DNSPolicy != corev1.DNSClusterFirstWithHostNet {
		t.Errorf("got hostNetwork %t and dnsPolicy %q, want the host network with the cluster's DNS", pod.HostNetwork, pod.DNSPolicy)
	}
	wantPorts := []corev1.ContainerPort{
		{Name: "https", ContainerPort: 9443, HostPort: 9443},
		{Name: "crl", ContainerPort: 9080, HostPort: 9080},
		{Name: "acme", ContainerPort: 9444, HostPort: 9444},
	}
	if diff := cmp.Diff(wantPorts, pod.Containers[0].Ports); diff != "" {
		t.Errorf("ports (-want +got):\n%s", diff)
	}
	for _, arg := range []string{
		"--secure-port=9443", "--crl-address=:9080", "--acme-address=:9444", "--acme-url=https://pinnace.pinnace-system.svc:8443",
	} {
		if !slices.Contains(pod.Containers[0].Args, arg) {
			t.Errorf("%s is not among the arguments %q", arg, pod.Containers[0].Args)
		}
	}
	wantUpdate := &appsv1.RollingUpdateDeployment{MaxUnavailable: new(intstr.FromInt32(1)), MaxSurge: new(intstr.FromInt32(0))}
	if diff := cmp.Diff(wantUpdate, deployment.Spec.Strategy.RollingUpdate); diff != "" {
		t.Errorf("a rollout must not need a spare node (-want +got):\n%s", diff)
	}

	policy := objectOf[networkingv1.NetworkPolicy](t, out, "NetworkPolicy/pinnace-system/pinnace-etcd")
	fromAnywhere := networkingv1.NetworkPolicyIngressRule{Ports: []networkingv1.NetworkPolicyPort{{Port: new(intstr.FromString("client"))}}}
	if diff := cmp.Diff(fromAnywhere, policy.Spec.Ingress[0]); diff != "" {
		t.Errorf("etcd's rule for clients (-want +got):\n%s", diff)
	}
	etcd := containerOf(t, out, "pinnace-etcd")
	if !slices.Contains(etcd.Args, "--client-cert-auth") {
		t.Error("etcd accepts clients without a certificate")
	}
	backup := objectOf[batchv1.CronJob](t, out, "CronJob/pinnace-system/pinnace-backup").Spec.JobTemplate.Spec.Template.Spec
	if etcd.pod.Spec.HostNetwork || backup.HostNetwork {
		t.Error("etcd or the backup Job uses the host network")
	}
}

// A pod has its own ports, so it can use the kubelet's, which the firewall of a private GKE cluster leaves open.
func TestChartSetsSecurePortInPodNetwork(t *testing.T) {
	t.Parallel()
	c := containerOf(t, renderChart(t, "--set=etcd.generateCertificates=false,securePort=10250"), "pinnace")
	if diff := cmp.Diff([]corev1.ContainerPort{{Name: "https", ContainerPort: 10250}}, c.Ports); diff != "" {
		t.Errorf("ports (-want +got):\n%s", diff)
	}
	if !slices.Contains(c.Args, "--secure-port=10250") {
		t.Errorf("the arguments %q lack the port", c.Args)
	}
}

func TestChartRejectsUnusablePorts(t *testing.T) {
	t.Parallel()
	for set, want := range map[string]string{
		"securePort=443":                    "minimum",
		"securePort=8080,crl.enabled=true":  "crl.containerPort cannot be 8080, because securePort uses",
		"securePort=8443,acme.enabled=true": "acme.containerPort cannot be 8443, because securePort uses",
		"hostNetwork=true,securePort=10250": "because the kubelet uses",
		"mode=standalone,hostNetwork=true":  "require aggregated mode",
		"mode=standalone,securePort=9443":   "require aggregated mode",
		"extraArgs={--secure-port=9443}":    "set securePort instead",

		"hostNetwork=true,securePort=30743,service.type=NodePort,service.nodePort=30743": "because service.nodePort uses",
	} {
		expectRejected(t, want, "--set=etcd.generateCertificates=false,"+set)
	}
	expectRejected(t, "set securePort instead", `--set-json=extraArgs=["--secure-port", "9443"]`)
}

// checkHostNetworkAdmitted follows the chart's advice in a namespace whose Pod Security level is restricted.
func checkHostNetworkAdmitted(t *testing.T, k tools) {
	k.apply(t, []byte(`{"apiVersion": "v1", "kind": "Namespace",
		"metadata": {"name": "host", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}}`))
	args := []string{
		"--namespace=host", "--set=hostNetwork=true", "--show-only=templates/deployment.yaml",
		"--dry-run=server", "--take-ownership", "--kubeconfig=" + k.cluster.Kubeconfig(),
	}
	const remedy = "label namespace host --overwrite pod-security.kubernetes.io/enforce=privileged"
	expectRejected(t, "level restricted forbids hostNetwork: run kubectl "+remedy, args...)
	_, err := k.run(t, nil, strings.Fields(remedy)...)
	require.NoError(t, err)
	pod := containerOf(t, renderChart(t, args...), "pinnace").pod
	pod.Spec.ServiceAccountName = "default"
	require.NoError(t, k.create(t, pod, metav1.DryRunAll))
}
