// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package openapi

import (
	"maps"
	"slices"
	"strings"

	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// sharedTypes is the prefix of the definitions that every group registers as its own kinds, such as DeleteOptions.
const sharedTypes = "io.k8s.apimachinery."

// ClaimOnlyOwnKinds prepares the v2 document for being merged into the host's. Call it after Apply.
//
// If a shared definition such as Status differs from the host's, as it can in another Kubernetes version, kube-aggregator keeps both.
// Clients reject a document in which two definitions claim one kind, so the claim is left to the host's definition.
func ClaimOnlyOwnKinds(config *genericapiserver.Config, groups []scheme.Served) {
	isOwn := func(kind any) bool {
		gvk, _ := kind.(map[string]any)
		return slices.ContainsFunc(groups, func(group scheme.Served) bool { return gvk["group"] == group.As.Group })
	}
	getName := config.OpenAPIConfig.GetDefinitionName
	config.OpenAPIConfig.GetDefinitionName = func(name string) (string, spec.Extensions) {
		definition, extensions := getName(name)
		kinds, _ := extensions[groupVersionKinds].([]any)
		if strings.HasPrefix(definition, sharedTypes) || !slices.ContainsFunc(kinds, isOwn) {
			extensions = maps.Clone(extensions)
			delete(extensions, groupVersionKinds)
		}
		return definition, extensions
	}
}
