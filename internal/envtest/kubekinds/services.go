// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"fmt"
	"net"
	"net/url"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/util/proxy"
	"k8s.io/apiserver/pkg/util/webhook"
	corev1listers "k8s.io/client-go/listers/core/v1"
	aggregatorserver "k8s.io/kube-aggregator/pkg/apiserver"
)

// newServiceResolver finds the Services of webhooks and extension API servers.
func (k *kinds) newServiceResolver() (webhook.ServiceResolver, error) {
	services := k.Informers.Core().V1().Services().Lister()
	if !k.options.routeToEndpoints {
		return reachableServices{services}, nil
	}
	endpoints, err := proxy.NewEndpointSliceListerGetter(k.Informers.Discovery().V1().EndpointSlices().Lister())
	return aggregatorserver.NewEndpointServiceResolver(services, endpoints), err
}

// reachableServices refuses cluster IPs. Nothing routes them, so a call would time out or reach an unrelated machine.
type reachableServices struct{ services corev1listers.ServiceLister }

func (r reachableServices) ResolveEndpoint(namespace, name string, port int32) (*url.URL, error) {
	service, err := r.services.Services(namespace).Get(name)
	if err != nil {
		return nil, err
	}
	if service.Spec.Type != corev1.ServiceTypeExternalName && !net.ParseIP(service.Spec.ClusterIP).IsLoopback() {
		return nil, fmt.Errorf("no container runs in this test server, so nothing answers for the Service %s/%s; "+
			"to skip such admission webhooks, pass --skip-service-webhooks; "+
			"to reach a local process, give the Service the type ExternalName and the externalName localhost", namespace, name)
	}
	return proxy.ResolveCluster(r.services, namespace, name, port)
}
