// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package schemas

import (
	"cmp"
	"encoding/json"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/kube-openapi/pkg/validation/spec"
)

// jsonSchema has the keywords of JSON Schema draft 7 that the files use.
type jsonSchema struct {
	Dialect     string                 `json:"$schema,omitempty"`
	Title       string                 `json:"title,omitempty"`
	Description string                 `json:"description,omitempty"`
	Type        []string               `json:"type,omitempty"`
	Enum        []*string              `json:"enum,omitempty"`
	Required    []string               `json:"required,omitempty"`
	Items       *jsonSchema            `json:"items,omitempty"`
	Properties  map[string]*jsonSchema `json:"properties,omitempty"`
	// AdditionalProperties is a schema for a map, false for a struct, and nil for arbitrary JSON.
	AdditionalProperties json.Marshaler `json:"additionalProperties,omitempty"`
}

// mapValues is the schema of a map's values.
type mapValues struct{ *jsonSchema }

// MarshalJSON implements json.Marshaler.
func (v mapValues) MarshalJSON() ([]byte, error) { return json.Marshal(v.jsonSchema) }

// definitions holds the server's OpenAPI schemas by name. None of those that a renamed kind uses contains itself.
type definitions map[string]common.OpenAPIDefinition

func (d definitions) ofKind(name string, kind schema.GroupVersionKind) *jsonSchema {
	s := d.convert(d[name].Schema)
	s.Dialect = "http://json-schema.org/draft-07/schema#"
	s.Title = kind.GroupKind().String()
	s.Type = []string{"object"}
	s.Required = []string{"apiVersion", "kind"}
	s.Properties["apiVersion"].Enum = []*string{new(kind.GroupVersion().String())}
	s.Properties["kind"].Enum = []*string{&kind.Kind}
	return s
}

// convert accepts whatever the server can decode without an unknown field. The server reads null, an empty string and an omitted
// field alike, and defaults or accepts many fields that OpenAPI calls required. So no field is required here.
func (d definitions) convert(from spec.Schema) *jsonSchema {
	if name := from.Ref.String(); name != "" {
		s := d.convert(d[name].Schema)
		s.Description = cmp.Or(from.Description, s.Description)
		return s
	}
	s := &jsonSchema{Description: from.Description, Type: slices.Clone(from.Type)}
	for _, alternative := range from.OneOf { // as in a quantity
		s.Type = append(s.Type, alternative.Type...)
	}
	if len(s.Type) > 0 {
		s.Type = append(s.Type, "null")
	}
	for _, value := range from.Enum {
		if text, _ := value.(string); text != "" {
			s.Enum = append(s.Enum, &text)
		}
	}
	if s.Enum != nil {
		s.Enum = append(s.Enum, new(""), nil)
	}
	if from.Items != nil {
		s.Items = d.convert(*from.Items.Schema)
	}
	if from.AdditionalProperties != nil {
		s.AdditionalProperties = mapValues{d.convert(*from.AdditionalProperties.Schema)}
	}
	if len(from.Properties) > 0 {
		s.AdditionalProperties = json.RawMessage("false")
		s.Properties = map[string]*jsonSchema{}
	}
	for name, property := range from.Properties {
		s.Properties[name] = d.convert(property)
	}
	return s
}
