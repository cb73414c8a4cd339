// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package declaration

import (
	"go/ast"
	"go/token"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// Read returns the API group that a package declares, or nil. It adds validation errors to the problems list. A group with errors
// can be used for further checks, but not to generate code.
func Read(pkg *source.Package, problems *problem.List) *Group {
	group := ReadIncomplete(pkg, problems)
	if group != nil {
		group.CheckRequired(problems)
	}
	return group
}

// ReadIncomplete is like Read, but leaves it to the caller to call CheckRequired once the Go types have been read.
func ReadIncomplete(pkg *source.Package, problems *problem.List) *Group {
	r := reader{pkg: pkg, problems: problems, scannedComments: map[*ast.CommentGroup]bool{}}
	group := r.group()
	for _, file := range pkg.Files {
		r.addResources(file, group)
	}
	for _, file := range pkg.Files {
		r.reportUnattached(file)
	}
	if group != nil {
		checkHubHasKinds(group, problems)
	}
	return group
}

type reader struct {
	pkg      *source.Package
	problems *problem.List
	// scannedComments is the set of comments already scanned for markers. A marker elsewhere is not attached to a declaration.
	scannedComments map[*ast.CommentGroup]bool
}

func (r *reader) scan(comment *ast.CommentGroup) []marker.Marker {
	r.scannedComments[comment] = true
	return marker.Scan(r.pkg.Fset(), comment)
}

// group parses the package-level markers into a Group. It returns nil if the package has no such markers.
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
	group.Given = given
	readVersions(group, byKey, r.problems)
	for _, key := range []string{"group", "version"} {
		if _, ok := given[key]; !ok {
			form, _ := lookup(key, OnPackage)
			r.problems.Add(markers[0].Pos, marker.Prefix+key, "is missing; a declarations package requires %s in %s", form.Form, OnPackage)
		}
	}
	return group
}

// addResources adds a resource for each type alias that has markers. The group is nil if the package has no group markers.
func (r *reader) addResources(file *ast.File, group *Group) {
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
	typePackage, name := r.aliasTarget(file, spec)
	if name == "" {
		r.problems.Add(pos, markers[0].String(), "%s is not an alias of a type from another package; expected \"type Kind = package.Kind\"", spec.Name.Name)
		return Resource{}, false
	}
	if name != spec.Name.Name {
		r.problems.Add(pos, markers[0].String(), "the alias %s must have the same name as its type %s, which is the API kind", spec.Name.Name, name)
	}
	// The registry has a generated package "rest".
	if strings.EqualFold(name, "rest") {
		r.problems.Add(pos, markers[0].String(), "generated code reserves the name %s; rename the type", name)
	}

	resource := Resource{
		Kind:           name,
		TypePackage:    typePackage,
		Version:        group.spokeOf(typePackage),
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
	resource.Pos, resource.Given = pos, given
	rr.checkHooks()
	rr.checkColumns()
	rr.checkReview(given)
	rr.checkHandlers(given)
	return resource, true
}

// aliasTarget returns the package and name of the imported type that an alias refers to. For other declarations, both are empty.
func (r *reader) aliasTarget(file *ast.File, spec *ast.TypeSpec) (pkg, name string) {
	selector, ok := spec.Type.(*ast.SelectorExpr)
	if !ok || !spec.Assign.IsValid() {
		return "", ""
	}
	qualified := source.TypeName(file, selector)
	return strings.TrimSuffix(qualified, "."+selector.Sel.Name), qualified[strings.LastIndex(qualified, ".")+1:]
}

// reportUnattached reports markers that are not attached to a declaration, because they would be silently ignored.
func (r *reader) reportUnattached(file *ast.File) {
	for _, comment := range file.Comments {
		if r.scannedComments[comment] {
			continue
		}
		for _, m := range r.scan(comment) {
			r.problems.Add(m.Pos, m.String(), "is not attached to a declaration; put markers in %s or in %s, with no blank line in between", OnPackage, OnType)
		}
	}
}

// checkMarker applies the checks that are common to all markers, and adds m to seenMarkers. It returns false if m is invalid.
func checkMarker(m marker.Marker, place Place, seenMarkers map[string]marker.Marker, problems *problem.List) (Definition, bool) {
	if m.Misspelled != "" {
		problems.Add(m.Pos, m.String(), "is not a valid marker; markers start with %s", marker.Prefix)
		return Definition{}, false
	}
	definition, ok := lookup(m.Key, place)
	if !ok {
		problems.Add(m.Pos, m.String(), "%s", unknownMarkerMessage(m, place))
		return definition, false
	}
	if first, ok := seenMarkers[m.Key]; ok && !definition.repeatable {
		text := "is duplicated; first specified on line %d"
		if m.Key == "version" {
			text += "; " + SingleHubHint
		}
		problems.Add(m.Pos, m.String(), text, first.Pos.Line)
		return definition, false
	}
	seenMarkers[m.Key] = m
	switch {
	case definition.valueOptional && !m.HasValue:
		return definition, true
	case !definition.takesValue && m.HasValue:
		problems.Add(m.Pos, m.String(), "does not take a value; usage: %s", definition.Form)
	case definition.takesValue && !m.HasValue, definition.takesValue && m.Value == "" && !definition.mayBeEmpty:
		problems.Add(m.Pos, m.String(), "requires a value; usage: %s", definition.Form)
	default:
		return definition, true
	}
	return definition, false
}

// checkNames reports an error if two resources of the group use the same name.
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
