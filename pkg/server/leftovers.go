// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime/schema"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/kube/leftovers"
)

// reportLeftovers makes the server log the stored objects that have outlived their namespace in the host.
func (m aggregatedMode) reportLeftovers(host kubernetes.Interface) error {
	var resources []schema.GroupVersionResource
	for _, group := range m.Served {
		for _, resource := range group.Resources {
			if resource.Namespaced && resource.Stored() && leftovers.Possible(resource.Verbs) {
				resources = append(resources, schema.GroupVersionResource{
					Group: group.As.Group, Version: group.HubVersion(resource), Resource: resource.Plural,
				})
			}
		}
	}
	if len(resources) == 0 {
		return nil
	}
	config := rest.AddUserAgent(m.controllerClientConfig(), "leftovers")
	httpClient, err := rest.HTTPClientFor(config)
	if err != nil {
		return err
	}
	objects, err := metadata.NewForConfigAndClient(config, httpClient)
	if err != nil {
		return err
	}
	reporter := leftovers.NewReporter(objects, resources, host.CoreV1().Namespaces(), m.Informers.Core().V1().Namespaces())
	m.tasks = append(m.tasks, func(ctx context.Context) {
		defer utilnet.CloseIdleConnectionsFor(httpClient.Transport) // idle connections would delay shutdown
		reporter.Run(ctx)
	})
	return nil
}
