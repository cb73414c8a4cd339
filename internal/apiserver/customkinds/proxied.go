// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package customkinds

import (
	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
)

// Proxies reports whether the server has an aggregation layer. The receiver may be nil.
func (c *Catalog) Proxies() bool { return c != nil && c.Extensions != nil }

// Proxied returns the resources of extension API servers that can be watched and deleted. The receiver may be nil.
func (c *Catalog) Proxied() map[schema.GroupResource]*Definition {
	if !c.Proxies() {
		return nil
	}
	definitions := map[schema.GroupResource]*Definition{}
	for group, versions := range c.Extensions() {
		for _, version := range versions {
			for _, resource := range version.Resources {
				if resource.ResponseKind == nil || !sets.New(resource.Verbs...).HasAll("delete", "list", "watch") {
					continue
				}
				name := schema.GroupResource{Group: group, Resource: resource.Resource}
				if definitions[name] == nil {
					definitions[name] = &Definition{
						Resource:   name.WithVersion(version.Version),
						Kind:       resource.ResponseKind.Kind,
						Namespaced: resource.Scope == apidiscoveryv2.ScopeNamespace,
						Proxied:    true,
					}
				}
				definitions[name].Versions = append(definitions[name].Versions, version.Version)
			}
		}
	}
	return definitions
}
