// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package openapi configures the OpenAPI v2 and v3 documents of the served groups.
package openapi

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	openapinamer "k8s.io/apiserver/pkg/endpoints/openapi"
	genericapiserver "k8s.io/apiserver/pkg/server"
	utilopenapi "k8s.io/apiserver/pkg/util/openapi"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/kube-openapi/pkg/spec3"
	openapiutil "k8s.io/kube-openapi/pkg/util"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/generated/openapi"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

const (
	openAPITitle = "Pinnace"
	// groupVersionKinds is the extension that ties a definition to the kinds it describes.
	groupVersionKinds = "x-kubernetes-group-version-kind"
	// bearerToken is the security scheme of kube-apiserver's documents, its description the next one. With a scheme, the library adds the
	// answer 401 to every operation.
	bearerToken            = "BearerToken"
	bearerTokenDescription = "Bearer Token authentication"
)

// definitionNamer is the library's namer without versions that are not served. A hub type is registered under the
// internal version too, and under old versions that are only decoded; neither is a business of clients.
type definitionNamer struct {
	*openapinamer.DefinitionNamer
	// served are the versions of the groups.
	served map[string]string
	// renamed are the beginnings of the names of definitions, by those of kube-apiserver: where the group has another name, so have its
	// definitions, since an aggregator merges definitions of one name.
	renamed map[string]string
}

// GetDefinitionName returns the name and the extensions of a definition.
func (n definitionNamer) GetDefinitionName(name string) (string, spec.Extensions) {
	definition, extensions := n.DefinitionNamer.GetDefinitionName(name)
	for native, prefix := range n.renamed {
		if kind, found := strings.CutPrefix(definition, native); found {
			definition = prefix + kind
		}
	}
	kinds, ok := extensions[groupVersionKinds].([]any)
	if !ok {
		return definition, extensions
	}
	served := make([]any, 0, len(kinds))
	for _, kind := range kinds {
		if n.isServed(kind) {
			served = append(served, kind)
		}
	}
	if len(served) == 0 {
		return definition, nil
	}
	extensions[groupVersionKinds] = served
	return definition, extensions
}

// isServed tells whether one element of the extension names a version that clients can use. Kinds of groups that are
// not served, as of meta.k8s.io, are the library's own affair.
func (n definitionNamer) isServed(kind any) bool {
	gvk, ok := kind.(map[string]any)
	if !ok {
		return true
	}
	group, _ := gvk["group"].(string)
	version, served := n.served[group]
	return gvk["version"] != runtime.APIVersionInternal && (!served || gvk["version"] == version)
}

// reversed is a domain from its end, as the names of definitions have it: apps.pinnace.dev is dev.pinnace.apps.
func reversed(domain string) string {
	labels := strings.Split(domain, ".")
	slices.Reverse(labels)
	return strings.Join(labels, ".")
}

// Definitions are the generated definitions and those that groups bring along. Of types that are in both, others may have described a part only.
func Definitions(groups []registry.Group) common.GetOpenAPIDefinitions {
	return func(ref common.ReferenceCallback) map[string]common.OpenAPIDefinition {
		all := map[string]common.OpenAPIDefinition{}
		for _, group := range groups {
			if group.Definitions == nil {
				continue
			}
			for name, definition := range group.Definitions(func(name string) spec.Ref { return ref(definitionName(name)) }) {
				for i, other := range definition.Dependencies {
					definition.Dependencies[i] = definitionName(other)
				}
				all[name] = definition
			}
		}
		maps.Copy(all, openapi.GetOpenAPIDefinitions(ref))
		return all
	}
}

// definitionName is the name of a definition. openapi-gen refers by Go names to types of packages that it wasn't asked to describe.
func definitionName(name string) string {
	if strings.Contains(name, "/") {
		return openapiutil.ToRESTFriendlyName(name)
	}
	return name
}

// Apply sets both OpenAPI configurations; the managedFields of every write depend on the second.
func Apply(config *genericapiserver.Config, s *scheme.Scheme, groups []scheme.Served, all common.GetOpenAPIDefinitions) {
	library := openapinamer.NewDefinitionNamer(s.Scheme)
	namer := definitionNamer{DefinitionNamer: library, served: map[string]string{}, renamed: map[string]string{}}
	for _, group := range groups {
		namer.served[group.As.Group] = group.As.Version
		if group.As.Group != group.Name {
			first, _, _ := strings.Cut(group.Name, ".")
			namer.renamed["io.k8s.api."+first+"."+group.Version+"."] = reversed(group.As.Group) + "." + group.As.Version + "."
		}
	}
	// Without what disabled feature gates leave out, such as enums.
	definitions := utilopenapi.GetOpenAPIDefinitionsWithoutDisabledFeatures(all)

	config.OpenAPIConfig = genericapiserver.DefaultOpenAPIConfig(definitions, library)
	config.OpenAPIConfig.GetDefinitionName = namer.GetDefinitionName
	config.OpenAPIConfig.Info.Title = openAPITitle
	config.OpenAPIConfig.SecurityDefinitions = &spec.SecurityDefinitions{bearerToken: {SecuritySchemeProps: spec.SecuritySchemeProps{
		Type: "apiKey", Name: "authorization", In: "header", Description: bearerTokenDescription,
	}}}

	config.OpenAPIV3Config = genericapiserver.DefaultOpenAPIV3Config(definitions, library)
	config.OpenAPIV3Config.GetDefinitionName = namer.GetDefinitionName
	// The library has let its own namer write the references.
	config.OpenAPIV3Config.Definitions = definitions(func(name string) spec.Ref {
		definition, _ := namer.GetDefinitionName(name)
		return spec.MustCreateRef("#/components/schemas/" + common.EscapeJsonPointer(definition))
	})
	config.OpenAPIV3Config.Info.Title = openAPITitle
	config.OpenAPIV3Config.SecuritySchemes = spec3.SecuritySchemes{bearerToken: {SecuritySchemeProps: spec3.SecuritySchemeProps{
		Type: "apiKey", Name: "authorization", In: "header", Description: bearerTokenDescription,
	}}}
}
