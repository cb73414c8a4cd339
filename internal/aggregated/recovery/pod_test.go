// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package recovery

import (
	"errors"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
)

// The helper must reach etcd as the replicas do, and be schedulable although every node has a replica.
func TestHelperPodUsesHostNetworkWithoutPorts(t *testing.T) {
	t.Parallel()
	var got corev1.PodSpec
	stop := errors.New("the pod has been recorded")
	client := fake.NewClientset()
	client.PrependReactor("create", "pods", func(action clienttesting.Action) (bool, runtime.Object, error) {
		got = action.(clienttesting.CreateAction).GetObject().(*corev1.Pod).Spec
		return true, nil, stop
	})
	template := corev1.PodTemplateSpec{Spec: corev1.PodSpec{
		HostNetwork: true, DNSPolicy: corev1.DNSClusterFirstWithHostNet,
		Containers: []corev1.Container{{
			Args: []string{"aggregated", "--secure-port=9443"}, Ports: []corev1.ContainerPort{{ContainerPort: 9443, HostPort: 9443}},
		}},
	}}
	_, err := Installation{Client: client}.startHelper(t.Context(), server{deployment: &appsv1.Deployment{}}, template)
	if !errors.Is(err, stop) {
		t.Fatalf("got %v, want an attempt to create the pod", err)
	}
	if !got.HostNetwork || got.DNSPolicy != corev1.DNSClusterFirstWithHostNet || len(got.Containers[0].Ports) > 0 {
		t.Errorf("got hostNetwork %t, dnsPolicy %q and the ports %v", got.HostNetwork, got.DNSPolicy, got.Containers[0].Ports)
	}
}
