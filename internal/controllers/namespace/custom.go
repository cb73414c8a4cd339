// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package namespace

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/apiserver/customkinds"
)

// WithCustomResources makes the controller cover the custom resources in a catalog. Call it before Run.
func (c *Controller) WithCustomResources(catalog *customkinds.Catalog) *Controller {
	c.catalog = catalog
	return c
}

// deleteCustomResources deletes the custom objects in a namespace. It finds them in storage instead of through discovery. Objects
// that are not served therefore keep the namespace, while a broken CRD delays only the namespaces that hold its objects.
func (c *Controller) deleteCustomResources(ctx context.Context, namespace instance, result *deletionResult) {
	resources, err := c.catalog.Stored(ctx)
	if err != nil {
		result.deleteErrs = append(result.deleteErrs, err)
	}
	for _, resource := range resources {
		if err := c.deleteCustomResource(ctx, namespace, resource, result); err != nil {
			result.deleteErrs = append(result.deleteErrs, err)
		}
	}
}

func (c *Controller) deleteCustomResource(ctx context.Context, namespace instance, resource schema.GroupResource, result *deletionResult) error {
	stored, err := c.catalog.Count(ctx, resource, namespace.name)
	if stored == 0 || err != nil {
		return err
	}
	definition, err := c.catalog.Served(ctx, resource)
	if err != nil {
		return err
	}
	if definition == nil {
		result.objects[resource.String()] += stored
		return fmt.Errorf("%s cannot be deleted, because %s", resource, c.catalog.WhyNotServed())
	}
	// A cluster-scoped CRD can hide the objects of an earlier, namespaced one. Like all objects without a CRD, they are out of reach.
	if definition.Namespaced {
		c.deleteResource(ctx, namespace, definition.Resource, metav1.Verbs{"list"}, result)
	}
	return nil
}
