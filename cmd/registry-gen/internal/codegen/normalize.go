// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"go/token"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/crd"
)

var localReference = regexp.MustCompile(`^(\s*\+default=ref\()(\w+\))`)

// normalizeTags edits the loaded comments, so that the Kubernetes generators see only the tags that they are responsible for.
func (g *Generator) normalizeTags() {
	for _, at := range g.sites() {
		comments := at.comments()
		remove := func(prefixes ...string) {
			*comments = slices.DeleteFunc(slices.Clone(*comments), func(line string) bool {
				return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(strings.TrimSpace(line), "+"+prefix) })
			})
		}
		remove(openAPIPrefix, "union")
		if !g.withoutDefinition[at.owner] {
			remove("default=") // a default that is applied after decoding would replace an explicit zero value
		} else if at.field >= 0 {
			g.addKubebuilderDefault(at)
			g.checkZeroValue(at)
		}
		if g.local[at.owner.Name.Package] != nil {
			continue
		}
		// The types of an existing package were not written for these generators, which fail on details that do not matter here.
		remove("required", "patchStrategy", "patchMergeKey", "genclient", "k8s:openapi-gen=false")
		if err := checkDefault(at.valueType(), *comments); err != nil {
			g.warnings.Add(g.position(at.owner, at.field), at.String(), "%s", err)
			remove("default=")
		}
		for i, line := range *comments {
			(*comments)[i] = localReference.ReplaceAllString(line, "${1}"+at.owner.Name.Package+".${2}")
		}
		if at.field < 0 {
			continue
		}
		member := at.owner.Members[at.field]
		for _, key := range []string{"patchStrategy", "patchMergeKey"} {
			if value := reflect.StructTag(member.Tags).Get(key); value != "" {
				*comments = append(*comments, "+"+key+"="+value)
			}
		}
		if checkListKeys(member) != nil {
			remove("listType", "listMapKey")
		}
		if !member.Embedded && !token.IsExported(member.Name) {
			*comments = append(*comments, "+k8s:openapi-gen=false")
		}
	}
}

// addKubebuilderDefault turns +kubebuilder:default into +default.
func (g *Generator) addKubebuilderDefault(field site) {
	for _, t := range g.tags(field) {
		if t.name() != "kubebuilder:default" || g.hasTag(field, "default") {
			continue
		}
		s := g.structureOf(field.valueType())
		err := g.markers.Apply(t.text, crd.OnField, &s)
		if err != nil || s.Default == nil {
			g.warnings.Add(t.pos, "+"+t.text, "has no effect: %v", err)
			continue
		}
		line, member := "+default="+string(s.Default.Raw), field.owner.Members[field.field]
		switch kind := underlying(member.Type).Kind; {
		case checkDefault(member.Type, []string{line}) != nil:
			g.warnings.Add(t.pos, "+"+t.text, "has no effect: the value does not match the field's type")
		case slices.Contains([]string{"{}", "false", "0", `""`}, string(s.Default.Raw)) && (kind == types.Struct || kind == types.Builtin):
		case kind == types.Struct || (kind == types.Builtin && !hasJSONOption(member, "omitempty")):
			g.warnings.Add(t.pos, "+"+t.text, "has no effect on this field; make it a pointer, or serve the kind with +pinnace:crd")
		default:
			*field.comments() = append(*field.comments(), line)
		}
	}
}

// checkZeroValue warns about a default that makes it impossible to send false or 0.
func (g *Generator) checkZeroValue(field site) {
	t := field.valueType()
	values := tagValues(slices.Concat(*field.comments(), t.CommentLines), "default")
	if basic := underlying(t); len(values) == 0 || basic.Kind != types.Builtin || basic == types.String || values[0] == "false" || values[0] == "0" {
		return
	}
	zero := "0"
	if underlying(t) == types.Bool {
		zero = "false"
	}
	g.warnings.Add(g.position(field.owner, field.field), field.String(), "the default %s also replaces an explicit %s; make the field a pointer", values[0], zero)
}
