// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"context"
	"encoding/json"
	"go/token"
	"reflect"
	"regexp"
	"slices"
	"strings"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/crd"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
)

// completeDefinition checks a kind's definition against its Go types, and turns it into the manifest that the server enforces.
func (g *Generator) completeDefinition(k *kind, problems *problem.List) {
	d := k.definition
	for i := range d.Spec.Versions {
		version := &d.Spec.Versions[i]
		t := g.typeOf(k, version.Name)
		if t == nil || version.Schema == nil || version.Schema.OpenAPIV3Schema == nil {
			k.problems.Add(k.ResourceMarker.Pos, k.ResourceMarker.String(), "%s has no schema or no Go type in %s", k.Kind, version.Name)
			continue
		}
		g.completeSchema(k, t, version.Schema.OpenAPIV3Schema)
		for _, err := range crd.Validate(context.Background(), d, *version) { //nolint:forbidigo // nothing cancels the generator
			pos, name := k.ResourceMarker.Pos, k.ResourceMarker.String()
			if k.file == "" {
				pos, name = g.locateInSchema(t, err.Field)
			}
			k.problems.Add(pos, name, "the CustomResourceDefinition is invalid in %s: %s", version.Name, oneLine(err))
		}
	}
	if len(k.problems) > 0 {
		g.giveUpDefinition(k, problems)
		return
	}
	g.adoptScale(k)
	for _, version := range d.Spec.Versions {
		for _, key := range []string{"columns", "printColumn"} {
			if m, given := k.Given[key]; given && len(version.AdditionalPrinterColumns) > 0 {
				g.warnings.Add(m.Pos, m.String(), "replaces the columns of the CustomResourceDefinition")
			}
		}
		for _, field := range version.SelectableFields {
			if label := strings.TrimPrefix(field.JSONPath, "."); version.Name == k.hub() {
				k.ManifestLabels = append(k.ManifestLabels, label)
			}
		}
	}
	d.Spec.Conversion = nil
	k.Manifest = string(marshal(map[string]any{
		"apiVersion": apiextensionsv1.SchemeGroupVersion.String(), "kind": "CustomResourceDefinition",
		"metadata": map[string]string{"name": k.Plural + "." + k.group.Name}, "spec": d.Spec,
	}))
}

func (g *Generator) completeSchema(k *kind, t *types.Type, s *crd.Schema) {
	structure := g.structureOf(t)
	if k.file == "" {
		useCustomEncodings(s, &structure)
		extra := (&schemaBuilder{Generator: g, rules: extraRules, validated: g.local[t.Name.Package] != nil}).schema(t)
		var rules crd.Schema
		_ = json.Unmarshal(difference(structure, extra), &rules) // the difference of two schemas is a schema
		preferDerived(&rules, s)
		mergeRules(s, rules)
	}
	m := k.ResourceMarker
	missing, conflicts := compareSchemas(s, &structure, "")
	if len(missing) > 0 {
		k.problems.Add(m.Pos, m.String(), "%s has no Go field for %s of the CustomResourceDefinition", t, list(missing))
	}
	if len(conflicts) > 0 {
		k.problems.Add(m.Pos, m.String(), "%s and the CustomResourceDefinition have different types for %s", t, list(conflicts))
	}
}

// preferDerived removes the enums and defaults from rules that would replace those in the schema from controller-tools.
func preferDerived(rules, derived *crd.Schema) {
	if derived.Enum != nil {
		rules.Enum = nil
	}
	if derived.Default != nil {
		rules.Default = nil
	}
	children(rules, derived, func(_ string, child, counterpart *crd.Schema) {
		if counterpart != nil {
			preferDerived(child, counterpart)
		}
	})
}

// useCustomEncodings corrects the schema of json.RawMessage and similar types, which controller-tools describes as base64.
func useCustomEncodings(s, structure *crd.Schema) {
	if s.Format == "byte" && structure.Type == "" {
		s.Type, s.Format, s.XPreserveUnknownFields = "", "", new(true)
	}
	children(s, structure, func(_ string, child, counterpart *crd.Schema) {
		if counterpart != nil {
			useCustomEncodings(child, counterpart)
		}
	})
}

// difference returns the JSON merge patch that turns one schema into another.
func difference(from, to crd.Schema) []byte {
	patch, _ := jsonpatch.CreateMergePatch(marshal(from), marshal(to)) // both are JSON objects
	return patch
}

var propertyStep = regexp.MustCompile(`properties\[([^\]]+)\]`)

// locateInSchema returns the innermost field that a path in the schema of t passes through, outside upstream types.
func (g *Generator) locateInSchema(t *types.Type, schemaPath string) (token.Position, string) {
	at := site{t, -1}
	for _, step := range propertyStep.FindAllStringSubmatch(schemaPath, -1) {
		for t = underlying(t); t.Elem != nil; {
			t = underlying(t.Elem)
		}
		field, ok := findField(t, step[1])
		if !ok || g.upstream(field.owner.Name.Package) {
			break
		}
		at, t = field, field.valueType()
	}
	return g.position(at.owner, at.field), at.String()
}

func (g *Generator) adoptScale(k *kind) {
	path := func(elements []string) string { return "." + strings.Join(elements, ".") }
	for _, version := range k.definition.Spec.Versions {
		defined := version.Subresources.Scale
		switch declared := k.Scale; {
		case declared != nil && !declared.Defined:
			scale := &apiextensionsv1.CustomResourceSubresourceScale{SpecReplicasPath: path(declared.SpecIn(version.Name)), StatusReplicasPath: path(declared.Status)}
			if defined != nil && (defined.SpecReplicasPath != scale.SpecReplicasPath || defined.StatusReplicasPath != scale.StatusReplicasPath) {
				g.warnings.Add(declared.Marker.Pos, declared.Marker.String(), "contradicts the CustomResourceDefinition, which scales %q and %q",
					defined.SpecReplicasPath, defined.StatusReplicasPath)
			}
			version.Subresources.Scale = scale
		case defined != nil:
			k.Scale = &declaration.Scale{Defined: true, Marker: k.ResourceMarker}
		}
	}
}

// addUncheckedRules gives a kind without a definition the schemas of the rules that generated Go code does not check.
func (g *Generator) addUncheckedRules(k *kind) {
	for _, version := range k.versions() {
		t := g.typeOf(k, version)
		if t == nil {
			continue
		}
		s, found := g.uncheckedSchema(t, schemaBuilder{validated: !k.existing(version), upstreamRules: !g.upstream(t.Name.Package), skip: statusConditions(k, t)})
		if !found {
			continue
		}
		structure := g.structureOf(t)
		dropUnruled(&s, &structure)
		if k.Rules == nil {
			k.Rules = map[string]string{}
		}
		k.Rules[version] = string(marshal(s))
	}
}

// statusConditions returns the list of conditions that +pinnace:status validates, if there is one.
func statusConditions(k *kind, t *types.Type) site {
	if status, ok := findField(t, "status"); ok && k.Status {
		field, ok := findField(status.valueType(), "conditions")
		if ok && field.valueType().Name.Name == "[]k8s.io/apimachinery/pkg/apis/meta/v1.Condition" {
			return field
		}
	}
	return site{}
}

// dropUnruled removes the properties without rules. A value that has a rule stays complete, because CEL and ratcheting read all of it.
func dropUnruled(s, structure *crd.Schema) {
	own := *s
	own.Properties, own.Items, own.AdditionalProperties = structure.Properties, structure.Items, structure.AdditionalProperties
	if !reflect.DeepEqual(own, *structure) {
		return
	}
	for name, child := range s.Properties {
		if reflect.DeepEqual(child, structure.Properties[name]) {
			delete(s.Properties, name)
		}
	}
	children(s, structure, func(_ string, child, counterpart *crd.Schema) { dropUnruled(child, counterpart) })
}

// reportUnenforceable warns about the rules in a request that is not a stored kind, for which the server has no schema validation.
func (g *Generator) reportUnenforceable(t *types.Type) {
	s, found := g.uncheckedSchema(t, schemaBuilder{validated: g.local[t.Name.Package] != nil})
	if !found {
		return
	}
	var paths []string
	var visit func(at string, s, structure *crd.Schema)
	visit = func(at string, s, structure *crd.Schema) {
		own := *s
		own.Properties, own.Items, own.AdditionalProperties, own.Required = structure.Properties, structure.Items, structure.AdditionalProperties, nil
		if !reflect.DeepEqual(own, *structure) {
			paths = append(paths, at)
		}
		for _, name := range s.Required {
			paths = append(paths, at+"."+name)
		}
		children(s, structure, func(step string, child, counterpart *crd.Schema) { visit(at+step, child, counterpart) })
	}
	structure := g.structureOf(t)
	visit("", &s, &structure)
	slices.Sort(paths)
	g.warnings.Add(g.position(t, -1), t.Name.Name, "some rules of %s have no effect; a type that is not stored supports only the +k8s: validation tags of this module",
		list(slices.Compact(paths)))
}
