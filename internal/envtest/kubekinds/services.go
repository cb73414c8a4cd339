// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"fmt"
	"net/url"

	"k8s.io/apiserver/pkg/util/proxy"
	"k8s.io/apiserver/pkg/util/webhook"
	corev1listers "k8s.io/client-go/listers/core/v1"
	aggregatorserver "k8s.io/kube-aggregator/pkg/apiserver"

	"github.com/pinnace-io/pinnace/internal/envtest/kubekinds/simulation"
)

// newServiceResolver finds the Services of webhooks and extension API servers.
func (k *kinds) newServiceResolver() (webhook.ServiceResolver, error) {
	services := k.Informers.Core().V1().Services().Lister()
	if !k.options.routeToEndpoints {
		return reachableServices{services: services}, nil
	}
	endpoints, err := proxy.NewEndpointSliceListerGetter(k.Informers.Discovery().V1().EndpointSlices().Lister())
	return aggregatorserver.NewEndpointServiceResolver(services, endpoints), err
}

// extensionServices finds the Services of extension API servers.
func (k *kinds) extensionServices() webhook.ServiceResolver {
	if aggregated := k.options.Aggregated(); aggregated != nil && aggregated.Resolve != nil {
		return withAggregated{others: k.services, resolve: aggregated.Resolve}
	}
	return k.services
}

type withAggregated struct {
	others  webhook.ServiceResolver
	resolve func(namespace, name string) *url.URL
}

func (r withAggregated) ResolveEndpoint(namespace, name string, port int32) (*url.URL, error) {
	if address := r.resolve(namespace, name); address != nil {
		return address, nil
	}
	return r.others.ResolveEndpoint(namespace, name, port)
}

// These tell the user what else can be done about a webhook that nothing answers for.
const (
	admissionAdvice  = "to skip such admission webhooks, pass --skip-service-webhooks; "
	conversionAdvice = "a conversion cannot be assumed, so use only the CRD's storage version, or set its conversion strategy to None; "
)

// reachableServices refuses cluster IPs. Nothing routes them, so a call would time out or reach an unrelated machine.
type reachableServices struct {
	services corev1listers.ServiceLister
	advice   string
}

func withAdvice(resolver webhook.ServiceResolver, advice string) webhook.ServiceResolver {
	if reachable, ok := resolver.(reachableServices); ok {
		reachable.advice = advice
		return reachable
	}
	return resolver
}

func (r reachableServices) ResolveEndpoint(namespace, name string, port int32) (*url.URL, error) {
	service, err := r.services.Services(namespace).Get(name)
	if err != nil {
		return nil, err
	}
	if !simulation.IsLocal(service) {
		return nil, fmt.Errorf("no container runs in this test server, so nothing answers for the Service %s/%s; %s"+
			"to reach a local process, give the Service the type ExternalName and the externalName localhost", namespace, name, r.advice)
	}
	return proxy.ResolveCluster(r.services, namespace, name, port)
}
