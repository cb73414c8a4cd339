// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package openapi configures the OpenAPI v2 and v3 documents of the served groups.
package openapi

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	openapinamer "k8s.io/apiserver/pkg/endpoints/openapi"
	genericapiserver "k8s.io/apiserver/pkg/server"
	utilopenapi "k8s.io/apiserver/pkg/util/openapi"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/kube-openapi/pkg/spec3"
	openapiutil "k8s.io/kube-openapi/pkg/util"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

const (
	openAPITitle = "Pinnace"
	// groupVersionKinds is the extension that ties a definition to the kinds it describes.
	groupVersionKinds = "x-kubernetes-group-version-kind"
	// bearerToken is the name of the security scheme in kube-apiserver's OpenAPI documents. Defining a security scheme adds a 401
	// response to every operation.
	bearerToken            = "BearerToken"
	bearerTokenDescription = "Bearer Token authentication"
)

// definitionNamer omits unserved API versions from OpenAPI definitions. This is needed because the scheme also registers hub
// types under the internal version, and under old versions that are kept only for decoding.
type definitionNamer struct {
	*openapinamer.DefinitionNamer
	// The served map lists each group's declared versions. It includes versions without endpoints, because the field manager
	// needs them.
	served map[string][]string
	// The renamed map translates the definition name prefix of a native group to the prefix of its renamed group. Definition
	// names must differ from the host cluster's, because kube-aggregator merges definitions by name.
	renamed map[string]string
	// The hasCRD map holds the kinds whose definitions come from a CRD. Those definitions already name their kind, and the
	// definitions of the Go types must not name it too.
	hasCRD map[schema.GroupKind]bool
}

func (n definitionNamer) GetDefinitionName(name string) (string, spec.Extensions) {
	definition, extensions := n.DefinitionNamer.GetDefinitionName(definitionName(name))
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

// isServed reports whether an x-kubernetes-group-version-kind entry names a version that clients can use. It also returns true
// for the external versions of other groups, such as meta.k8s.io.
func (n definitionNamer) isServed(kind any) bool {
	gvk, ok := kind.(map[string]any)
	if !ok {
		return true
	}
	group, _ := gvk["group"].(string)
	version, _ := gvk["version"].(string)
	if name, _ := gvk["kind"].(string); n.hasCRD[schema.GroupKind{Group: group, Kind: name}] {
		return false
	}
	versions, served := n.served[group]
	return version != runtime.APIVersionInternal && (!served || slices.Contains(versions, version))
}

// reverseDomain turns apps.pinnace.dev into dev.pinnace.apps.
func reverseDomain(domain string) string {
	labels := strings.Split(domain, ".")
	slices.Reverse(labels)
	return strings.Join(labels, ".")
}

// Definitions merges the built-in definitions with those of out-of-tree groups. The built-in ones take precedence, because a
// group's copy of a shared type may be incomplete.
func Definitions(builtin common.GetOpenAPIDefinitions, groups []registry.Group) common.GetOpenAPIDefinitions {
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
				// The builders look up a type that has no OpenAPIModelName method by its import path.
				all[name], all[definitionName(name)] = definition, definition
			}
		}
		for _, group := range groups {
			for _, resource := range group.Resources {
				if resource.CRD != nil {
					maps.Copy(all, resource.CRD.Definitions(ref))
				}
			}
		}
		maps.Copy(all, builtin(ref))
		return all
	}
}

// definitionName converts a type name that contains a Go import path to an OpenAPI definition name. openapi-gen emits such type
// names for types outside its input packages.
func definitionName(name string) string {
	if strings.Contains(name, "/") {
		return openapiutil.ToRESTFriendlyName(name)
	}
	return name
}

// Apply sets the OpenAPI v2 and v3 configuration. Tracking managedFields requires the v3 configuration.
func Apply(config *genericapiserver.Config, s *scheme.Scheme, groups []scheme.Served, all common.GetOpenAPIDefinitions) {
	upstream := openapinamer.NewDefinitionNamer(s.Scheme)
	namer := definitionNamer{DefinitionNamer: upstream, served: map[string][]string{}, renamed: map[string]string{}, hasCRD: map[schema.GroupKind]bool{}}
	for _, group := range groups {
		for _, resource := range group.Resources {
			for _, kind := range []string{resource.Kind, resource.Kind + "List"} {
				namer.hasCRD[schema.GroupKind{Group: group.As.Group, Kind: kind}] = resource.CRD != nil
			}
		}
		for _, version := range group.AllVersions() {
			namer.served[group.As.Group] = append(namer.served[group.As.Group], version.Name)
		}
		if group.As.Group != group.Name {
			first, _, _ := strings.Cut(group.Name, ".")
			native := "io.k8s.api." + first
			if !kubegroups.Contains(group.Name) {
				native = reverseDomain(group.Name)
			}
			namer.renamed[native+"."+group.Version+"."] = reverseDomain(group.As.Group) + "." + group.As.Version + "."
		}
	}
	// Omit the schema features whose feature gate is disabled, such as enums.
	definitions := utilopenapi.GetOpenAPIDefinitionsWithoutDisabledFeatures(all)

	config.OpenAPIConfig = genericapiserver.DefaultOpenAPIConfig(definitions, upstream)
	config.OpenAPIConfig.GetDefinitionName = namer.GetDefinitionName
	config.OpenAPIConfig.Info.Title = openAPITitle
	config.OpenAPIConfig.SecurityDefinitions = &spec.SecurityDefinitions{bearerToken: {SecuritySchemeProps: spec.SecuritySchemeProps{
		Type: "apiKey", Name: "authorization", In: "header", Description: bearerTokenDescription,
	}}}

	config.OpenAPIV3Config = genericapiserver.DefaultOpenAPIV3Config(definitions, upstream)
	config.OpenAPIV3Config.GetDefinitionName = namer.GetDefinitionName
	// DefaultOpenAPIV3Config built the references with the upstream namer, so rebuild them.
	config.OpenAPIV3Config.Definitions = definitions(func(name string) spec.Ref {
		definition, _ := namer.GetDefinitionName(name)
		return spec.MustCreateRef("#/components/schemas/" + common.EscapeJsonPointer(definition))
	})
	config.OpenAPIV3Config.Info.Title = openAPITitle
	config.OpenAPIV3Config.SecuritySchemes = spec3.SecuritySchemes{bearerToken: {SecuritySchemeProps: spec3.SecuritySchemeProps{
		Type: "apiKey", Name: "authorization", In: "header", Description: bearerTokenDescription,
	}}}
}
