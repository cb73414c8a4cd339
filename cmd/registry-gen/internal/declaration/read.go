// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package declaration

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// Read returns the group that a package declares, or nil. If it adds validation errors to problems, the group can be used for
// further checks, but not to generate code.
func Read(pkg *source.Package, problems *problem.List) *Group {
	r := reader{pkg: pkg, problems: problems, read: map[*ast.CommentGroup]bool{}}
	group := r.group()
	for _, file := range pkg.Files {
		r.declarations(file, group)
	}
	for _, file := range pkg.Files {
		r.unattached(file)
	}
	if group != nil {
		checkNames(group, problems)
	}
	return group
}

type reader struct {
	pkg      *source.Package
	problems *problem.List
	// read is the set of comments already scanned for markers. A marker in any other comment is not attached to a declaration.
	read map[*ast.CommentGroup]bool
}

func (r *reader) scan(comment *ast.CommentGroup) []marker.Marker {
	r.read[comment] = true
	return marker.Scan(r.pkg.Fset(), comment)
}

// group reads the markers of the package. It returns nil if there are none.
func (r *reader) group() *Group {
	var markers []marker.Marker
	for _, file := range r.pkg.Files {
		markers = append(markers, r.scan(file.Doc)...)
	}
	if len(markers) == 0 {
		return nil
	}

	group := &Group{Dir: r.pkg.Dir, Path: r.pkg.Path, Package: r.pkg.Name, GroupMarker: markers[0]}
	given := map[string]marker.Marker{}
	byKey := map[string][]marker.Marker{}
	for _, m := range markers {
		if _, ok := checkMarker(m, OnPackage, given, r.problems); !ok {
			continue
		}
		byKey[m.Key] = append(byKey[m.Key], m)
		switch m.Key {
		case "group":
			group.Name, group.GroupMarker = m.Value, m
		case "version":
			group.Version, group.Versions = m.Value, []Version{{Name: m.Value, Marker: m}}
			valueChecker{r.problems}.checkVersion(m, m.Value)
		case "conversions":
			group.Conversions, group.ConversionsMarker = true, m
		case "defaults":
			group.Defaults, group.DefaultsMarker = true, m
		case "validations":
			group.Validations, group.ValidationsMarker = true, m
		case "standaloneOnly":
			group.StandaloneOnly = true
		}
	}
	readVersions(group, byKey, r.problems)
	for _, key := range []string{"group", "version"} {
		if _, ok := given[key]; !ok {
			form, _ := lookup(key, OnPackage)
			r.problems.Add(markers[0].Pos, marker.Prefix+key, "is missing; a declarations package requires %s in %s", form.Form, OnPackage)
		}
	}
	return group
}

// declarations adds a file's marked type aliases to group. group is nil if the package has no group markers.
func (r *reader) declarations(file *ast.File, group *Group) {
	for _, decl := range file.Decls {
		general, ok := decl.(*ast.GenDecl)
		if !ok || general.Tok != token.TYPE {
			continue
		}
		for _, spec := range general.Specs {
			typeSpec := spec.(*ast.TypeSpec)
			comment := typeSpec.Doc
			if comment == nil && !general.Lparen.IsValid() {
				comment = general.Doc
			}
			markers := r.scan(comment)
			if len(markers) == 0 {
				continue
			}
			if group == nil {
				r.problems.Add(markers[0].Pos, markers[0].String(), "not a declarations package: %s is missing in %s", marker.Prefix+"group", OnPackage)
				continue
			}
			if resource, ok := r.resource(group, file, typeSpec, markers); ok {
				group.Resources = append(group.Resources, resource)
			}
		}
	}
}

// resource parses the markers of one type. It returns false if the type is not an alias of another package's type.
func (r *reader) resource(group *Group, file *ast.File, spec *ast.TypeSpec, markers []marker.Marker) (Resource, bool) {
	pos := r.pkg.Position(spec.Name.Pos())
	typePackage, name := r.aliased(file, spec)
	if name == "" {
		r.problems.Add(pos, markers[0].String(), "%s is not an alias of a type from another package; expected \"type Kind = package.Kind\"", spec.Name.Name)
		return Resource{}, false
	}
	if name != spec.Name.Name {
		r.problems.Add(pos, markers[0].String(), "the alias %s must have the same name as its type %s, which is the API kind", spec.Name.Name, name)
	}
	// Reject names that collide with generated code: Group and Install in this package, and the package "rest" in the registry.
	if slices.Contains([]string{"Group", "Install"}, name) || strings.EqualFold(name, "rest") {
		r.problems.Add(pos, markers[0].String(), "generated code reserves the name %s; rename the type", name)
	}

	resource := Resource{
		Kind:           name,
		TypePackage:    typePackage,
		Singular:       strings.ToLower(name),
		Verbs:          AllVerbs(),
		Hooks:          map[string]marker.Marker{},
		ResourceMarker: markers[0],
	}
	rr := resourceReader{valueChecker: valueChecker{r.problems}, group: group, resource: &resource}
	given := map[string]marker.Marker{}
	for _, m := range markers {
		if definition, ok := checkMarker(m, OnType, given, r.problems); ok {
			definition.read(&rr, m)
		}
	}
	for _, key := range []string{"resource", "scope"} {
		if _, ok := given[key]; !ok {
			form, _ := lookup(key, OnType)
			r.problems.Add(pos, marker.Prefix+key, "is missing; every declaration requires %s", form.Form)
		}
	}
	rr.checkHooks()
	rr.checkColumns()
	rr.checkReview(given)
	return resource, true
}

// aliased returns the package and name of the type that spec aliases. They are empty unless it aliases an imported type.
func (r *reader) aliased(file *ast.File, spec *ast.TypeSpec) (pkg, name string) {
	selector, ok := spec.Type.(*ast.SelectorExpr)
	if !ok || !spec.Assign.IsValid() {
		return "", ""
	}
	qualified := source.TypeName(file, selector)
	return strings.TrimSuffix(qualified, "."+selector.Sel.Name), qualified[strings.LastIndex(qualified, ".")+1:]
}

// unattached reports markers that are not attached to a declaration and would be silently ignored.
func (r *reader) unattached(file *ast.File) {
	for _, comment := range file.Comments {
		if r.read[comment] {
			continue
		}
		for _, m := range r.scan(comment) {
			r.problems.Add(m.Pos, m.String(), "is not attached to a declaration; put markers in %s or in %s, with no blank line in between", OnPackage, OnType)
		}
	}
}

// checkMarker applies the checks that are common to all markers, and records the marker in given. It returns false if the marker
// is invalid.
func checkMarker(m marker.Marker, place Place, given map[string]marker.Marker, problems *problem.List) (Definition, bool) {
	if m.Misspelled != "" {
		problems.Add(m.Pos, m.String(), "is not a valid marker; markers start with %s", marker.Prefix)
		return Definition{}, false
	}
	definition, ok := lookup(m.Key, place)
	if !ok {
		problems.Add(m.Pos, m.String(), "%s", unknown(m, place))
		return definition, false
	}
	if first, ok := given[m.Key]; ok && !definition.repeatable {
		text := "is duplicated; first specified on line %d"
		if m.Key == "version" {
			text += "; " + OneHub
		}
		problems.Add(m.Pos, m.String(), text, first.Pos.Line)
		return definition, false
	}
	given[m.Key] = m
	switch {
	case !definition.takesValue && m.HasValue:
		problems.Add(m.Pos, m.String(), "does not take a value; usage: %s", definition.Form)
	case definition.takesValue && !m.HasValue, definition.takesValue && m.Value == "" && !definition.mayBeEmpty:
		problems.Add(m.Pos, m.String(), "requires a value; usage: %s", definition.Form)
	default:
		return definition, true
	}
	return definition, false
}

// checkNames reports names that two resources of the group would share.
func checkNames(group *Group, problems *problem.List) {
	taken := map[string]Resource{}
	check := func(r Resource, m marker.Marker, name string) {
		if other, ok := taken[name]; ok {
			problems.Add(m.Pos, m.String(), "%q is already used by %s (%s:%d); names must be unique within a group",
				name, other.Kind, other.ResourceMarker.Pos.Filename, other.ResourceMarker.Pos.Line)
			return
		}
		taken[name] = r
	}
	for _, r := range group.Resources {
		if r.Plural != "" {
			check(r, r.ResourceMarker, r.Plural)
		}
		if r.Singular != r.Plural {
			check(r, r.ResourceMarker, r.Singular)
		}
	}
	for _, r := range group.Resources {
		for i, name := range r.ShortNames {
			check(r, r.ShortNameMarkers[i], name)
		}
	}
}
