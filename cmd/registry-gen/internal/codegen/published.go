// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"go/format"
	"path"
	"slices"
	"strings"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/gengo/v2/namer"
	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/crd"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

//go:embed patch.go.tmpl
var patchFunction []byte

// openAPIPatches returns a JSON merge patch for each definition from openapi-gen that would not say what the server enforces.
// Rules that a schema cannot express are added to the comments of the types instead.
func (g *Generator) openAPIPatches() map[*types.Type][]byte {
	patches := map[*types.Type][]byte{}
	for _, at := range g.sites() {
		t := at.owner
		if _, custom := customSchema(t); at.field >= 0 || t.Kind != types.Struct || custom || isList(t) {
			continue
		}
		patch := encodingPatches(t)
		if g.withoutDefinition[t] {
			s := (&schemaBuilder{Generator: g, rules: allRules, shallow: true, validated: true}).schema(t)
			describe(at, &s)
			for name, property := range s.Properties {
				if field, ok := findField(t, name); ok {
					describe(field, &property)
					s.Properties[name] = property
				}
			}
			generated := (&schemaBuilder{Generator: g, shallow: true}).schema(t)
			generated.Required = requiredByOpenAPIGen(t)
			patch, _ = jsonpatch.MergeMergePatches(difference(generated, s), patch) // both are JSON objects
		}
		if string(patch) != "{}" {
			patches[t] = patch
		}
	}
	return patches
}

func isList(t *types.Type) bool {
	return slices.ContainsFunc(t.Members, func(m types.Member) bool { return m.Embedded && m.Name == "ListMeta" })
}

// describe moves the descriptions of rules from a schema to the comment of its site.
func describe(at site, s *crd.Schema) {
	for _, inner := range []*crd.Schema{itemsOf(s), valuesOf(s)} {
		if inner != nil {
			describe(at, inner)
		}
	}
	if comments := at.comments(); s.Description != "" && !slices.Contains(*comments, s.Description) {
		end := slices.Index(append(slices.Clone(*comments), "---"), "---")
		*comments = slices.Insert(slices.Clone(*comments), end, s.Description)
	}
	s.Description = ""
}

// requiredByOpenAPIGen returns the fields that openapi-gen calls required. They include all fields without omitempty.
func requiredByOpenAPIGen(t *types.Type) []string {
	var names []string
	for _, member := range dereference(t).Members {
		has := func(tag string) bool { return len(tagValues(member.CommentLines, tag)) > 0 }
		if name := jsonName(member); member.Embedded && name == "" {
			names = append(names, requiredByOpenAPIGen(member.Type)...)
		} else if name != "-" && (has("required") || (!has("optional") && !hasJSONOption(member, "omitempty"))) {
			names = append(names, name)
		}
	}
	return names
}

// encodingPatches returns a patch for the fields of t whose JSON does not follow from their Go types, such as json.RawMessage.
func encodingPatches(t *types.Type) []byte {
	properties := map[string]json.RawMessage{}
	var add func(t *types.Type)
	add = func(t *types.Type) {
		for _, member := range dereference(t).Members {
			if name := jsonName(member); member.Embedded && name == "" {
				add(member.Type)
			} else if patch := encodingPatch(member.Type); patch != "" && name != "-" && name != "" {
				properties[name] = json.RawMessage(patch)
			}
		}
	}
	add(t)
	if len(properties) == 0 {
		return []byte("{}")
	}
	return marshal(map[string]map[string]json.RawMessage{"properties": properties})
}

func encodingPatch(t *types.Type) string {
	const reset = `"$ref":null,"additionalProperties":null,"default":null,"format":null,"items":null`
	t = dereference(t)
	s, custom := customSchema(t)
	switch {
	case custom && (definesSchema(t) || strings.HasPrefix(t.Name.Package, "k8s.io/apimachinery/")):
		return ""
	case custom && s.Type == "string":
		return `{` + reset + `,"type":"string"}`
	case custom:
		return `{` + reset + `,"type":null,"x-kubernetes-preserve-unknown-fields":true}`
	case t.Kind == types.Alias:
		return encodingPatch(t.Underlying)
	case t.Kind == types.Slice && encodingPatch(t.Elem) != "":
		return `{"items":` + encodingPatch(t.Elem) + `}`
	case t.Kind == types.Map && encodingPatch(t.Elem) != "":
		return `{"additionalProperties":` + encodingPatch(t.Elem) + `}`
	}
	return ""
}

// patchOpenAPI makes the generated definitions apply their patches.
func (g *Generator) patchOpenAPI() (err error) {
	if len(g.patches) == 0 {
		return nil
	}
	// This is how openapi-gen names the function for a type.
	names := &namer.NameStrategy{Join: func(_ string, parts []string, _ string) string { return strings.Join(parts, "_") }, PrependPackageNames: 4}
	file := path.Join(g.base, OpenAPIFile)
	text := g.files[file]
	for t, patch := range g.patches {
		call := fmt.Appendf(nil, " schema_%s(ref),\n", names.Name(t))
		text = bytes.Replace(text, call, fmt.Appendf(nil, " patched(schema_%s(ref), %s),\n", names.Name(t), source.JSONLiteral(string(patch))), 1)
	}
	if g.files[file], err = format.Source(text); err != nil {
		return err
	}
	return g.addFile("openapi-gen", path.Join(path.Dir(file), source.GeneratedPrefix+"patch.go"), patchFunction)
}
