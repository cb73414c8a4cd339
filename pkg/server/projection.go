// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/aggregated/projection"
	"github.com/pinnace-io/pinnace/internal/kube/authoradmission"
)

// newAuthorAdmission also returns the initializer that gives it the plugins. Without projection, it needs none.
func (c *Config) newAuthorAdmission() (*authoradmission.Admission, admission.PluginInitializer) {
	if len(c.options.DaemonSetNamespaces) == 0 {
		return nil, admission.PluginInitializers{}
	}
	author := authoradmission.New(authoradmission.Config{
		Informers: c.Informers, FieldManager: projection.Name, ExemptWebhooks: c.options.DaemonSetExemptWebhooks,
	})
	return author, author
}

// applyProjection sets c.projection, which mirrors DaemonSets from this server's renamed API group to apps/v1 DaemonSets in the
// host cluster. Only the namespaces of --daemonset-namespaces are mirrored.
func (c *Config) applyProjection(ctx context.Context, host *rest.Config, author *authoradmission.Admission) error {
	namespaces := c.options.DaemonSetNamespaces
	served, err := c.servedAs(appsv1.SchemeGroupVersion)
	if err != nil || served == appsv1.SchemeGroupVersion {
		if len(namespaces) > 0 {
			return errors.New("--daemonset-namespaces: this server does not serve renamed DaemonSets")
		}
		return nil
	}
	keyNamespace, _ := c.options.Cluster.ServiceName()
	c.projection, err = projection.New(ctx, projection.Config{
		GroupVersion:      served,
		Namespaces:        namespaces,
		RecommendedLabels: c.options.DaemonSetRecommendedLabels,
		Loopback:          c.controllerClientConfig(),
		Host:              host,
		KeyNamespace:      keyNamespace,
		Authorizer:        c.Generic.Authorization.Authorizer,
		Author:            author,
	})
	if err != nil {
		return err
	}
	c.tasks = append(c.tasks, c.projection.Run)
	if c.projection.Lead == nil {
		return nil
	}
	return c.addLeaderElected("daemonsets", c.projection.Lead)
}
