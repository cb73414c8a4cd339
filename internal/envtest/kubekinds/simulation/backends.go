// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes"
	"k8s.io/endpointslice"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
)

// ErrLocalService means that a Service leads to a process outside the simulation, which can really be called.
var ErrLocalService = errors.New("the Service leads to a local process")

// BackendError says why no container would answer for a Service. Reason is kube-aggregator's.
type BackendError struct{ Reason, Message string }

func (e *BackendError) Error() string { return e.Message }

// IsLocal reports whether a Service leads to a process outside the simulation.
func IsLocal(service *corev1.Service) bool {
	return service.Spec.Type == corev1.ServiceTypeExternalName || net.ParseIP(service.Spec.ClusterIP).IsLoopback()
}

// CheckBackend returns nil if a ready pod is behind a port of a Service. Whatever has one is assumed to work.
//
// It reads the pods from the server. EndpointSlices can lag behind the readiness that a client has just waited for.
func CheckBackend(ctx context.Context, client kubernetes.Interface, namespace, name string, port int32) error {
	service, err := client.CoreV1().Services(namespace).Get(ctx, name, metav1.GetOptions{})
	switch {
	case apierrors.IsNotFound(err):
		return &BackendError{"ServiceNotFound", fmt.Sprintf("service %q not found in namespace %q", name, namespace)}
	case err != nil:
		return err
	case IsLocal(service):
		return ErrLocalService
	}
	i := slices.IndexFunc(service.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == port && p.Protocol == corev1.ProtocolTCP })
	if i < 0 {
		return &BackendError{"ServicePortError", fmt.Sprintf("the Service %s/%s has no port %d", namespace, name, port)}
	}
	unavailable := &BackendError{"MissingEndpoints",
		fmt.Sprintf("no endpoints available for service %q in namespace %q: no ready pod serves its port %d", name, namespace, port)}
	if len(service.Spec.Selector) == 0 {
		return unavailable
	}
	pods, err := client.CoreV1().Pods(namespace).List(ctx, metav1.ListOptions{LabelSelector: labels.FormatLabels(service.Spec.Selector)})
	if err != nil {
		return err
	}
	for _, pod := range pods.Items {
		_, portErr := endpointslice.FindPort(&pod, &service.Spec.Ports[i])
		if portErr == nil && pod.DeletionTimestamp == nil && podutil.IsPodReady(&pod) {
			return nil
		}
	}
	return unavailable
}
