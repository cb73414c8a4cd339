// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/aggregated/projection"
	"github.com/pinnace-io/pinnace/internal/apiserver/policyparams"
	"github.com/pinnace-io/pinnace/internal/kube/authoradmission"
	"github.com/pinnace-io/pinnace/pkg/apis/apps"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// newAuthorAdmission returns the admission for apps/v1 that projection applies to its authors, or nil without projection.
// It must follow the creation of the admission plugins.
func (c *Config) newAuthorAdmission(plugins authoradmission.Plugins, parameters *policyparams.Initializer,
	transformWebhooks cache.TransformFunc) (*authoradmission.Admission, error) {
	if len(c.options.DaemonSetNamespaces) == 0 {
		return nil, nil
	}
	exemptions := authoradmission.Exemptions{Names: c.options.DaemonSetExemptWebhooks, TransformWebhooks: transformWebhooks}
	for _, group := range c.Served {
		for _, r := range group.Resources {
			exemptions.Served = append(exemptions.Served, schema.GroupResource{Group: group.As.Group, Resource: r.Plural})
		}
	}
	if err := exemptions.Apply(c.Informers, plugins); err != nil {
		return nil, err
	}
	native, err := scheme.New(scheme.Native([]resource.Group{apps.Group()}), scheme.Options{})
	if err != nil {
		return nil, err
	}
	isOptional := func(_ admission.Attributes, policy metav1.Object) bool { return authoradmission.IsOptional(policy) }
	if step := parameters.Step(isOptional); step != nil {
		plugins = slices.Insert(plugins, 0, step)
	}
	return authoradmission.New(admission.NewObjectInterfacesFromScheme(native.Scheme), plugins...), nil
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
