// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"maps"
	"strings"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	"k8s.io/apiextensions-apiserver/pkg/controller/openapi/builder"
	generatedopenapi "k8s.io/apiextensions-apiserver/pkg/generated/openapi"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/kube-openapi/pkg/common"
	openapiutil "k8s.io/kube-openapi/pkg/util"
)

// addDefinitions builds the schemas that kube-apiserver publishes for a version.
func (c *compiled) addDefinitions(version string) error {
	v3, err := builder.BuildOpenAPIV3(c.manifest, version, builder.Options{IncludeSelectableFields: true})
	if err != nil {
		return err
	}
	v2, err := builder.BuildOpenAPIV2(c.manifest, version, builder.Options{V2: true, IncludeSelectableFields: true})
	if err != nil {
		return err
	}
	kind := openapiutil.ToRESTFriendlyName(c.hub.Group + "/" + version + "." + c.hub.Kind)
	for name, dependencies := range map[string][]string{
		kind:          {metav1.ObjectMeta{}.OpenAPIModelName()},
		kind + "List": {metav1.ListMeta{}.OpenAPIModelName(), kind},
	} {
		c.definitions[name] = common.EmbedOpenAPIDefinitionIntoV2Extension(
			common.OpenAPIDefinition{Schema: *v3.Components.Schemas[name], Dependencies: dependencies},
			common.OpenAPIDefinition{Schema: v2.Definitions[name]})
	}
	return nil
}

// Definitions implements resource.CRD. It includes the schemas of Scale if a version has that subresource.
func (k *Kind) Definitions(ref common.ReferenceCallback) map[string]common.OpenAPIDefinition {
	c, err := k.compile()
	if err != nil {
		return nil // Configure reports it
	}
	definitions := map[string]common.OpenAPIDefinition{}
	if c.scaleVersion(c.hub.Version) != nil {
		definitions = generatedopenapi.GetOpenAPIDefinitions(ref)
		maps.DeleteFunc(definitions, func(name string, _ common.OpenAPIDefinition) bool {
			return !strings.HasPrefix(name, autoscalingv1.Scale{}.OpenAPIModelName())
		})
	}
	for name, definition := range c.definitions {
		// The OpenAPI builders modify the extensions.
		definition.Schema.Extensions = maps.Clone(definition.Schema.Extensions)
		definitions[name] = definition
	}
	return definitions
}
