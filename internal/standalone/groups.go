// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package standalone holds the kinds that a cluster serves in aggregated mode, and that standalone mode must serve itself: the
// core kinds, RBAC, Leases, Events, the review APIs and webhook configurations.
//
// They are declared and generated like the kinds in pkg/apis and pkg/registry, but in a tree of their own.
package standalone

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/kube-openapi/pkg/common"

	standaloneopenapi "github.com/pinnace-io/pinnace/internal/standalone/generated/openapi"
	standaloneregistry "github.com/pinnace-io/pinnace/internal/standalone/registry"
	"github.com/pinnace-io/pinnace/pkg/generated/openapi"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// Groups returns the built-in groups that standalone mode serves by default, including those of pkg/registry and the given
// ones. Their order is that of discovery. The core group precedes events.k8s.io, which makes it the storage version of Events.
func Groups(more ...registry.Group) []registry.Group {
	groups := slices.Concat(registry.Groups(), slices.DeleteFunc(standaloneregistry.Groups(), isWebhookGroup), more)
	slices.SortFunc(groups, func(a, b registry.Group) int { return strings.Compare(cmp.Or(a.Name, "core"), cmp.Or(b.Name, "core")) })
	return groups
}

// WebhookGroup returns the group of webhook configurations, which is served only together with custom resources.
func WebhookGroup() registry.Group {
	groups := standaloneregistry.Groups()
	return groups[slices.IndexFunc(groups, isWebhookGroup)]
}

func isWebhookGroup(group registry.Group) bool {
	return group.Name == admissionregistrationv1.GroupName
}

// Definitions returns the OpenAPI schemas of the groups of this package and of pkg/registry.
func Definitions(ref common.ReferenceCallback) map[string]common.OpenAPIDefinition {
	all := openapi.GetOpenAPIDefinitions(ref)
	maps.Copy(all, standaloneopenapi.GetOpenAPIDefinitions(ref))
	return all
}

// Provides reports whether the storage function of a group comes from this package or from pkg/registry.
func Provides(group registry.Group) bool {
	return slices.ContainsFunc(append(Groups(), WebhookGroup(), CoreWithoutServiceAccounts()), group.HasStorageOf)
}
