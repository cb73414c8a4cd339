// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"cmp"
	"fmt"
	"go/token"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/packages"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-tools/pkg/crd"
	crdmarkers "sigs.k8s.io/controller-tools/pkg/crd/markers"
	"sigs.k8s.io/controller-tools/pkg/loader"
	"sigs.k8s.io/controller-tools/pkg/markers"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
)

// Deriver derives definitions from Go types, as "controller-gen crd:allowDangerousTypes=true,generateEmbeddedObjectMeta=true" does.
type Deriver struct {
	// Root is the module's absolute directory.
	Root string
	// Packages are the import paths of all packages that calls of Derive will name.
	Packages []string

	parser *crd.Parser
	roots  []*loader.Package
}

// Derive returns the definition of a kind, given the import path of each of its versions. If there are problems, the definition
// may be incomplete or nil. Those without a position of their own get the given one.
func (d *Deriver) Derive(kind schema.GroupKind, versions map[string]string, pos token.Position) (definition *Definition, problems problem.List) {
	defer func() {
		if r := recover(); r != nil {
			problems.Add(pos, "controller-tools", "cannot derive a CustomResourceDefinition for %s: %v", kind.Kind, r)
		}
		if len(problems) > 0 {
			d.parser = nil // its cache would hide the same problems from the next kind
		}
	}()
	if err := d.load(); err != nil {
		problems.Add(pos, "controller-tools", "%s", err)
		return nil, problems
	}
	groupVersions := map[*loader.Package]schema.GroupVersion{}
	for version, importPath := range versions {
		pkg := d.roots[slices.IndexFunc(d.roots, func(pkg *loader.Package) bool { return pkg.PkgPath == importPath })]
		d.parser.NeedPackage(pkg)
		if ident := (crd.TypeIdent{Package: pkg, Name: kind.Kind}); d.parser.Types[ident] != nil {
			d.parser.NeedSchemaFor(ident)
		}
		groupVersions[pkg] = kind.WithVersion(version).GroupVersion()
	}
	for ident, s := range d.parser.Schemata {
		crd.EditSchema(&s, stringSlices{d.parser, ident.Package})
		d.parser.Schemata[ident] = s
	}
	// Loading a package sets its group and version from its markers. Here the declarations decide.
	d.parser.GroupVersions = groupVersions
	d.parser.NeedCRDFor(kind, nil)
	if derived, ok := d.parser.CustomResourceDefinitions[kind]; ok {
		crd.FixTopLevelMetadata(derived)
		d.mergeNames(&derived)
		definition = &derived
	}
	problems = d.problems(slices.Collect(maps.Keys(groupVersions)), pos)
	if definition == nil && len(problems) == 0 {
		problems.Add(pos, "controller-tools", "finds no version of %s; check its name and the markers +kubebuilder:skip and +kubebuilder:skipversion", kind.Kind)
	}
	return definition, problems
}

// mergeNames applies the resource markers of all versions in a fixed order, and keeps every short name and category.
// controller-tools lets a random version overwrite them.
func (d *Deriver) mergeNames(definition *Definition) {
	spec, versions := &definition.Spec, d.parser.GroupVersions
	var shortNames, categories []string
	for _, pkg := range slices.SortedFunc(maps.Keys(versions), func(a, b *loader.Package) int { return cmp.Compare(versions[a].Version, versions[b].Version) }) {
		info := d.parser.Types[crd.TypeIdent{Package: pkg, Name: spec.Names.Kind}]
		if info == nil {
			continue
		}
		for _, value := range info.Markers["kubebuilder:resource"] {
			if resource, ok := value.(crdmarkers.Resource); ok {
				_ = resource.ApplyToCRD(spec, "") // never fails
				shortNames, categories = append(shortNames, resource.ShortName...), append(categories, resource.Categories...)
			}
		}
	}
	// The caller removes duplicates when it adopts the names.
	spec.Names.ShortNames, spec.Names.Categories = shortNames, categories
	definition.Name = spec.Names.Plural + "." + spec.Group
}

// stringSlices corrects the references to slice types that are not encoded as arrays, such as json.RawMessage and net.IP.
// controller-tools would fail on the conflict between the reference and its target.
type stringSlices struct {
	parser *crd.Parser
	pkg    *loader.Package
}

func (v stringSlices) Visit(s *Schema) crd.SchemaVisitor {
	if s != nil && s.Ref != nil && s.Type == "array" && !v.isArray(*s) {
		s.Type = ""
	}
	return v
}

// isArray follows references to their end, because a target can be an alias, as json.RawMessage is of jsontext.Value.
func (v stringSlices) isArray(s Schema) bool {
	if s.Ref != nil && s.Type == "array" {
		name, importPath, _ := crd.RefParts(*s.Ref) // controller-tools wrote the reference
		for ident, target := range v.parser.Schemata {
			if ident.Name == name && ident.Package.PkgPath == cmp.Or(importPath, v.pkg.PkgPath) {
				return stringSlices{v.parser, ident.Package}.isArray(target)
			}
		}
	}
	return s.Type == "array"
}

func (d *Deriver) load() (err error) {
	if d.parser != nil {
		return nil
	}
	if d.roots, err = loader.LoadRootsWithConfig(&packages.Config{Dir: d.Root}, d.Packages...); err != nil {
		return err
	}
	d.parser = &crd.Parser{
		Collector:                  &markers.Collector{Registry: NewMarkers().registry},
		Checker:                    &loader.TypeChecker{NodeFilters: []loader.NodeFilter{crd.Generator{}.CheckFilter()}},
		AllowDangerousTypes:        true,
		IgnoreUnexportedFields:     true,
		GenerateEmbeddedObjectMeta: true,
	}
	crd.AddKnownTypes(d.parser)
	return nil
}

var fileAndLine = regexp.MustCompile(`^(.+\.go):(\d+)`)

func (d *Deriver) problems(roots []*loader.Package, fallback token.Position) problem.List {
	var raw []*packages.Package
	for _, root := range roots {
		raw = append(raw, root.Package)
	}
	var problems problem.List
	packages.Visit(raw, nil, func(pkg *packages.Package) {
		for _, err := range pkg.Errors {
			// controller-tools type-checks only parts of a package, so type errors are normal. The declarations may name the storage
			// version, and decide what is served.
			if err.Kind == packages.TypeError || strings.HasPrefix(err.Msg, "CRD for ") {
				continue
			}
			pos := fallback
			if match := fileAndLine.FindStringSubmatch(err.Pos); match != nil {
				line, _ := strconv.Atoi(match[2])
				pos = token.Position{Filename: strings.TrimPrefix(match[1], fmt.Sprintf("%s%c", d.Root, filepath.Separator)), Line: line}
			}
			problems.Add(pos, "controller-tools", "%s", strings.Join(strings.Fields(err.Msg), " "))
		}
	})
	return problems
}
