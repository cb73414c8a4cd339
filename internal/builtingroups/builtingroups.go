// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package builtingroups lists the API groups of the pinnace program: those of the core server, and that of the private CA.
package builtingroups

import (
	"maps"
	"slices"

	"k8s.io/kube-openapi/pkg/common"

	pkiopenapi "github.com/pinnace-io/pinnace/internal/pki/generated/openapi"
	pkiregistry "github.com/pinnace-io/pinnace/internal/pki/registry"
	"github.com/pinnace-io/pinnace/internal/standalone"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// Standalone returns the groups that standalone mode serves by default, in the order of discovery.
func Standalone() []registry.Group { return standalone.Groups(pkiregistry.Groups()...) }

// Aggregated returns those that aggregated mode can serve.
func Aggregated() []registry.Group { return append(registry.Groups(), pkiregistry.Groups()...) }

// Definitions returns the OpenAPI schemas of all built-in groups.
func Definitions(ref common.ReferenceCallback) map[string]common.OpenAPIDefinition {
	all := pkiopenapi.GetOpenAPIDefinitions(ref)
	maps.Copy(all, standalone.Definitions(ref))
	return all
}

// Provides reports whether a group has Pinnace's own storage function. Its name does not tell, because a custom server can
// wrap the storage of a built-in group.
func Provides(group registry.Group) bool {
	return standalone.Provides(group) || slices.ContainsFunc(pkiregistry.Groups(), group.HasStorageOf)
}
