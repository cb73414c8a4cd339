// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"fmt"
	"go/ast"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/crd"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

var (
	// unrelatedTag matches the tags that configure a generator or another tool, and say nothing about values.
	unrelatedTag = regexp.MustCompile(`^(genclient|groupName|groupGoName|versionName|resourceName|protobuf|lifecycle|featureGate|operator-sdk|genconversion|` +
		`k8s:(deepcopy|defaulter|conversion|openapi|validation|protobuf|prerelease-lifecycle|register)-gen|k8s:openapi-model-package|` +
		`k8s:(deprecated|supportsSubresource|isSubresource|enumExclude)|kubebuilder:(object|rbac|webhook|webhookconfiguration|scaffold|docs-gen|ac|skip|metadata))($|[:.-])`)
	// brokenTag matches a comment line that would be a tag if "+" came directly before the name.
	brokenTag = regexp.MustCompile(`^//\s*(\+\s+)?((kubebuilder|k8s):\w\S*)\s*$`)
	// openAPIRule matches the rules that openapi-gen defines.
	openAPIRule = regexp.MustCompile(`^` + openAPIPrefix + `((items|additionalProperties|properties:[^:]+):)*(nullable|format|enum|pattern|uniqueItems|multipleOf|` +
		`(exclusiveM|m)(in|ax)imum|(min|max)(Length|Items|Properties)|cel\[\d+\]:(rule|message|messageExpression|optionalOldSelf|reason|fieldPath))$`)
)

// plainTags returns the places of the tags that have no prefix.
func plainTags() map[string][]crd.Place {
	field, both := []crd.Place{crd.OnField}, []crd.Place{crd.OnField, crd.OnType}
	return map[string][]crd.Place{
		"optional": field, "required": field, "nullable": field, "patchStrategy": field, "patchMergeKey": field, "enum": {crd.OnType},
		"default": both, "listType": both, "listMapKey": both, "mapType": both, "structType": both,
	}
}

// linter reports the tags that no generator reads.
type linter struct {
	*Generator
	// validationTags are the names of the tags of validation-gen.
	validationTags []string
	found          problem.List
}

func (g *Generator) lint(validationTags []string) problem.List {
	l := linter{Generator: g, validationTags: validationTags}
	attached, packages := map[*ast.CommentGroup]bool{}, map[string]*source.Package{}
	for _, at := range g.sites() {
		pkg, declared := g.declared(at)
		// The markers in the types do not matter if a file has the definition.
		if pkg == nil || (!g.withoutDefinition[at.owner] && !g.derived[at.owner]) {
			continue
		}
		attached[declared.Doc], attached[declared.Detached], packages[pkg.Path] = true, true, pkg
		for _, t := range tagsIn(pkg, declared.Doc) {
			l.add(t, l.checkAttached(at, t, false))
		}
		for _, t := range tagsIn(pkg, declared.Detached) {
			l.add(t, l.checkAttached(at, t, true))
		}
		l.checkBroken(pkg, declared.Doc)
	}
	for importPath, pkg := range packages {
		if _, own := g.Tree.Dir(importPath); own {
			l.checkOtherComments(pkg, attached)
		}
	}
	return l.found
}

func (l *linter) add(t tag, text string) {
	// In the packages that validation-gen reads, checkValidationTags makes an unknown tag an error.
	name := validationTag("+" + t.text)
	fatal := name != "" && !slices.Contains(l.validationTags, name) && l.local[l.Tree.ImportPath(path.Dir(t.pos.Filename))] != nil
	if text != "" && !fatal {
		l.found.Add(t.pos, "+"+t.text, "%s", text)
	}
}

func (l *linter) checkBroken(pkg *source.Package, comment *ast.CommentGroup) {
	if comment == nil {
		return
	}
	for _, line := range comment.List {
		if match := brokenTag.FindStringSubmatch(line.Text); match != nil {
			l.found.Add(pkg.Position(line.Pos()), match[2], `has no effect; a marker starts with "+", directly followed by its name`)
		}
	}
}

// checkAttached returns the reason why a tag above a type or field has no effect, or "".
func (l *linter) checkAttached(at site, t tag, detached bool) string {
	name, known := t.name(), l.markers.Name(t.text, at.place()) != ""
	places, plain := plainTags()[name]
	_, value, _ := strings.Cut(t.text, "=")
	switch {
	case unrelatedTag.MatchString(name):
		return ""
	case known && t.block && (l.derived[at.owner] || describesKind(t)):
		return "has no effect; controller-tools reads only comments that start with //"
	case known && describesKind(t):
		return l.checkKindMarker(at)
	case at.field >= 0 && jsonName(at.owner.Members[at.field]) == "-" && name != "optional":
		return `has no effect on a field with the tag json:"-"`
	case known && !l.withoutDefinition[at.owner]:
		return ""
	case known && t.kubebuilder():
		return l.checkWithoutDefinition(at, t)
	case detached && l.markers.Name(t.text, crd.OnPackage) != "":
		return l.checkLoose(t)
	case detached && l.isRule(t):
		return "has no effect; remove the blank line between it and the declaration"
	case plain && !slices.Contains(places, at.place()):
		return misplaced(places[0])
	case (name == "mapType" || name == "structType") && value != "atomic" && value != "granular":
		return "has no effect; supported values: atomic, granular"
	case strings.HasSuffix(name, "listMapKey") && !l.hasTag(at, "listType", "k8s:listType", "k8s:unique"):
		return "has no effect without +listType=map"
	case name == "k8s:alpha":
		return "has no effect: the server does not enforce alpha rules"
	case openAPIRule.MatchString(name) && strings.HasPrefix(value, "ref("):
		return "has no effect: the value must be JSON"
	case plain || openAPIRule.MatchString(name) || slices.Contains(l.validationTags, name):
		return ""
	}
	return l.checkUnknown(t)
}

func (l *linter) checkKindMarker(at site) string {
	if _, isObject := findField(at.owner, "apiVersion"); isObject && !isList(at.owner) {
		// Several groups can have kinds of one name, and can even declare the same type.
		declared := slices.DeleteFunc(slices.Clone(l.kinds), func(k *kind) bool {
			return !slices.ContainsFunc(k.versions(), func(version string) bool { return l.typeOf(k, version) == at.owner })
		})
		if len(declared) == 0 || slices.ContainsFunc(declared, (*kind).definable) {
			return ""
		}
	}
	return "has no effect; it belongs above the type of a stored kind"
}

// checkWithoutDefinition checks a valid kubebuilder marker in a kind that has no CustomResourceDefinition.
func (l *linter) checkWithoutDefinition(at site, t tag) string {
	name := strings.TrimPrefix(l.markers.Name(t.text, at.place()), "kubebuilder:")
	_, custom := customSchema(dereference(at.valueType()))
	switch name {
	case "pruning:PreserveUnknownFields", "validation:XPreserveUnknownFields", "validation:Schemaless", "validation:XIntOrString":
		if custom {
			return ""
		}
	case "validation:EmbeddedResource", "validation:XEmbeddedResource", "title", "example", "externalDocs", "skipversion":
	default:
		return ""
	}
	return "has no effect unless the kind is served with +pinnace:crd"
}

func (l *linter) isRule(t tag) bool {
	name := t.name()
	return plainTags()[name] != nil || openAPIRule.MatchString(name) || slices.Contains(l.validationTags, name)
}

func misplaced(right crd.Place) string {
	return "has no effect here; it belongs directly above " + map[crd.Place]string{crd.OnField: "a field", crd.OnType: "a type", crd.OnPackage: "the package clause"}[right]
}

// checkOtherComments checks the comments that do not describe a type or field of the API.
func (l *linter) checkOtherComments(pkg *source.Package, attached map[*ast.CommentGroup]bool) {
	for _, file := range pkg.Files {
		for spec := range source.Types(file) {
			t := l.lookup(pkg.Path, spec.Name.Name)
			if l.withoutDefinition[t] || l.derived[t] || (spec.Assign.IsValid() && l.local[pkg.Path] != nil) {
				continue
			}
			unused := pkg.Declaration(spec.Name.Name, -1)
			for _, comment := range file.Comments {
				attached[comment] = attached[comment] || comment == unused.Doc || comment == unused.Detached || (spec.Pos() < comment.Pos() && comment.Pos() < spec.End())
			}
		}
		for _, comment := range file.Comments {
			if attached[comment] {
				continue
			}
			for _, t := range tagsIn(pkg, comment) {
				l.add(t, l.checkLoose(t))
			}
		}
	}
}

func (l *linter) checkLoose(t tag) string {
	switch {
	case unrelatedTag.MatchString(t.name()) || strings.HasPrefix(t.text, "build "):
		return ""
	case l.markers.Name(t.text, crd.OnPackage) != "":
		if len(l.derived) == 0 && t.name() == "kubebuilder:validation:Required" {
			return "has no effect unless the kinds are served with +pinnace:crd"
		}
		return ""
	case l.isRule(t):
		return "has no effect here; it belongs directly above a field or the definition of a type"
	}
	return l.checkUnknown(t)
}

func (l *linter) checkUnknown(t tag) string {
	name := t.name()
	for _, place := range []crd.Place{crd.OnField, crd.OnType, crd.OnPackage} {
		if l.markers.Name(t.text, place) != "" {
			return misplaced(place)
		}
	}
	switch {
	case strings.HasPrefix(name, "pinnace:"):
		return "has no effect here; it belongs in the package that declares the group"
	case strings.HasPrefix(name, "union"):
		return "is not enforced; use +k8s:unionMember and +k8s:unionDiscriminator"
	}
	names := slices.Concat(l.markers.Names(), l.validationTags, slices.Sorted(maps.Keys(plainTags())))
	for rule := range strings.FieldsSeq("minimum maximum minLength maxLength minItems maxItems pattern format enum cel[0]:rule cel[0]:message") {
		names = append(names, openAPIPrefix+rule)
	}
	// The arguments of some markers follow a colon.
	for _, candidate := range []string{name, name[:max(0, strings.LastIndex(name, ":"))]} {
		if nearest := marker.Nearest(candidate, names); nearest != "" {
			return fmt.Sprintf("unknown marker; did you mean +%s?", nearest)
		}
	}
	return "unknown marker, which has no effect"
}

// reportWarnings prints one warning per line of source. With Strict, it returns those that are in this module as an error.
func (g *Generator) reportWarnings(warnings problem.List) error {
	var printed, failed problem.List
	for _, w := range warnings {
		if slices.ContainsFunc(slices.Concat(printed, failed), func(other problem.Problem) bool {
			return other.Pos.Filename == w.Pos.Filename && other.Pos.Line == w.Pos.Line && other.Marker == w.Marker && !strings.HasPrefix(w.Marker, marker.Prefix)
		}) {
			continue
		}
		if g.Strict && filepath.IsLocal(w.Pos.Filename) {
			failed = append(failed, w)
		} else {
			printed = append(printed, w)
		}
	}
	for _, w := range printed.Sorted() {
		g.report("warning: %s", w)
	}
	return failed.Err()
}
