// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// newLoadBalancers stands in for a cloud. A Service with a load balancer class belongs to another controller.
func newLoadBalancers(_ context.Context, p parts) (controller, error) {
	addresses := newAddressPool(loadBalancerRange)
	r, err := newReconciler(p.core().Services().Informer(), func(ctx context.Context, service *corev1.Service) error {
		if service.Spec.Type != corev1.ServiceTypeLoadBalancer || service.Spec.LoadBalancerClass != nil || len(service.Status.LoadBalancer.Ingress) > 0 {
			return nil
		}
		service = service.DeepCopy()
		service.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: addresses.next()}}
		_, err := p.Client.CoreV1().Services(service.Namespace).UpdateStatus(ctx, service, metav1.UpdateOptions{})
		return err
	})
	return runFunc(func(ctx context.Context) {
		services, _ := p.core().Services().Lister().List(labels.Everything()) // a lister does not fail
		for _, service := range services {
			for _, ingress := range service.Status.LoadBalancer.Ingress {
				addresses.skip(ingress.IP)
			}
		}
		r.Run(ctx, workers)
	}), err
}
