// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"maps"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/version"
	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/crd"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// kind is a declared resource.
type kind struct {
	*declaration.Resource
	group *declaration.Group
	// definition is nil for a kind without a CustomResourceDefinition. It was read from a file if file is set.
	definition *crd.Definition
	file       string
	// problems are the reasons why the definition cannot be enforced.
	problems problem.List
}

func (k *kind) hub() string { return k.group.HubOf(*k.Resource) }

// existing reports whether the kind's type in a version is outside <group>/<version>, where registry-gen generates code for it.
func (k *kind) existing(version string) bool {
	return k.Packages[version] != "" && k.Packages[version] != k.group.VersionPackage(version)
}

func (k *kind) versions() []string { return slices.Sorted(maps.Keys(k.Packages)) }

// enforceable reports whether the server can enforce a schema for the kind.
func (k *kind) enforceable() bool {
	return !k.Review && (!k.Computed || k.Writable()) && k.ClientPackage == ""
}

// definable reports whether the kind can have a CustomResourceDefinition. An author's store keeps no JSON documents.
func (k *kind) definable() bool { return k.enforceable() && !k.Computed }

func (g *Generator) typeOf(k *kind, version string) *types.Type {
	return g.lookup(k.Packages[version], k.Kind)
}

// findKinds locates the Go type of each resource in each declared version.
func (g *Generator) findKinds(groups []*declaration.Group, problems *problem.List) {
	for _, group := range groups {
		for i := range group.Resources {
			k := &kind{Resource: &group.Resources[i], group: group}
			g.kinds = append(g.kinds, k)
			if !g.upstream(k.TypePackage) {
				if _, err := g.source(k.TypePackage); err != nil {
					problems.Add(k.Pos, k.Kind, "%s", oneLine(err))
					continue
				}
				g.findOwnHub(k)
			}
			k.Packages = map[string]string{k.hub(): k.TypePackage}
			for _, spoke := range group.Spokes() {
				if importPath := group.VersionPackage(spoke.Name); spoke.Name != k.hub() && g.defines(importPath, k.Kind) {
					k.Packages[spoke.Name] = importPath
				} else if importPath, ok := g.sibling(k, spoke.Name); ok {
					k.Packages[spoke.Name] = importPath
				}
			}
		}
	}
}

// findOwnHub recognizes an existing kind that the hub version lacks: its package is next to the one of the hub version.
func (g *Generator) findOwnHub(k *kind) {
	name, hub := path.Base(k.TypePackage), path.Join(path.Dir(k.TypePackage), k.group.Version)
	inHub := slices.ContainsFunc(k.group.Resources, func(r declaration.Resource) bool { return r.TypePackage == hub })
	if k.Version == "" && inHub && k.TypePackage != hub && source.IsVersion(name) && hub != k.group.VersionPackage(k.group.Version) {
		k.Version = name
		addVersion(k, name)
	}
}

func (g *Generator) defines(importPath, name string) bool {
	pkg, err := g.source(importPath)
	return err == nil && pkg.Type(name) != nil
}

// sibling returns the package next to that of an existing kind, if it has the kind in the given version.
func (g *Generator) sibling(k *kind, version string) (string, bool) {
	pkg, importPath := g.sources[k.TypePackage], path.Join(path.Dir(k.TypePackage), version)
	if pkg == nil || !k.existing(k.hub()) || version == k.hub() || !slices.Contains(pkg.SiblingVersions(), version) || !g.defines(importPath, k.Kind) {
		return "", false
	}
	return importPath, groupName(g.sources[importPath]) == groupName(pkg) && !g.sources[importPath].Type(k.Kind).Assign.IsValid()
}

// groupName returns the value of a package's +groupName marker, or "".
func groupName(pkg *source.Package) string {
	for _, file := range pkg.Files {
		for _, comment := range file.Comments {
			for _, t := range tagsIn(pkg, comment) {
				if name, ok := strings.CutPrefix(t.text, "groupName="); ok {
					return strings.Trim(name, `"`)
				}
			}
		}
	}
	return ""
}

// kindTags returns the tags above the kind's type in a package, before the types are loaded.
func (g *Generator) kindTags(k *kind, importPath string) []tag {
	pkg := g.sources[importPath]
	if pkg == nil {
		return nil
	}
	declared := pkg.Declaration(k.Kind, -1)
	return append(tagsIn(pkg, declared.Detached), tagsIn(pkg, declared.Doc)...)
}

// addVersion adds a version to the kind's group, unless it is declared.
func addVersion(k *kind, name string) {
	versions := k.group.Versions
	if slices.ContainsFunc(versions, func(v declaration.Version) bool { return v.Name == name }) {
		return
	}
	k.group.Versions = append(versions, declaration.Version{Name: name, Marker: k.ResourceMarker})
	if _, ordered := k.group.Given["versionPriority"]; !ordered {
		slices.SortFunc(k.group.Versions, func(a, b declaration.Version) int { return version.CompareKubeAwareVersionStrings(b.Name, a.Name) })
	}
}

// findConversions decides how each kind is converted to the versions for which conversion-gen does not run.
func (g *Generator) findConversions(problems *problem.List) {
	for _, k := range g.kinds {
		for _, version := range k.versions() {
			hub, spoke := g.typeOf(k, k.hub()), g.typeOf(k, version)
			if version == k.hub() || hub == nil || spoke == nil || (!k.existing(version) && !g.convertsByMethods(k.group, version)) {
				continue
			}
			if hasConvertMethods(spoke) && hub.Methods["Hub"] != nil {
				k.Conversions = append(k.Conversions, declaration.Conversion{Version: version, Methods: true})
			} else if !k.group.Conversions { // otherwise the declarations package has them
				k.Conversions = append(k.Conversions, declaration.Conversion{Version: version})
				g.checkCopy(k, version, problems)
			}
		}
	}
}

func hasConvertMethods(t *types.Type) bool {
	return t != nil && t.Methods["ConvertTo"] != nil && t.Methods["ConvertFrom"] != nil
}

// convertsByMethods reports whether a package in <group>/<version> has the conversions of kubebuilder instead of conversion-gen.
func (g *Generator) convertsByMethods(group *declaration.Group, version string) bool {
	pkg := g.local[group.VersionPackage(version)]
	if pkg == nil || slices.ContainsFunc(pkg.Funcs(), func(f source.Func) bool { return strings.HasPrefix(f.Name, "Convert_") }) {
		return false
	}
	return !slices.ContainsFunc(g.kinds, func(k *kind) bool {
		hub := g.typeOf(k, k.hub())
		return k.Packages[version] == pkg.Path && version != k.hub() && (!hasConvertMethods(g.typeOf(k, version)) || hub == nil || hub.Methods["Hub"] == nil)
	})
}

// checkCopy reports why copying fields by name is not the right conversion between the hub and a version.
func (g *Generator) checkCopy(k *kind, version string, problems *problem.List) {
	const hint = "add the methods Hub, ConvertTo and ConvertFrom, or use +pinnace:conversions"
	m, hub, spoke := k.ResourceMarker, g.typeOf(k, k.hub()), g.typeOf(k, version)
	if spoke.Methods["Hub"] != nil {
		problems.Add(m.Pos, m.String(), "the conversion hub of %s is %s; make the alias and +pinnace:version refer to that version", k.Kind, version)
		return
	}
	if d := k.definition; d != nil && d.Spec.Conversion != nil && d.Spec.Conversion.Webhook != nil {
		problems.Add(m.Pos, m.String(), "the CustomResourceDefinition converts %s with a webhook; %s", version, hint)
		return
	}
	a, b := g.structureOf(hub), g.structureOf(spoke)
	onlyHub, conflicts := compareSchemas(&a, &b, "")
	onlySpoke, _ := compareSchemas(&b, &a, "")
	if len(conflicts) > 0 {
		problems.Add(m.Pos, m.String(), "%s and %s have different types for %s; %s", k.hub(), version, list(conflicts), hint)
	} else if lost := append(onlyHub, onlySpoke...); len(lost) > 0 {
		problems.Add(m.Pos, m.String(), "conversion between %s and %s drops %s; %s", k.hub(), version, list(lost), hint)
	}
}

// compareSchemas returns the paths of the values in s that holder has no field for, and of those for which it has another type.
func compareSchemas(s, holder *crd.Schema, at string) (missing, conflicts []string) {
	switch {
	case holder == nil:
		return []string{at}, nil
	case holder.Type == "" || s.Type == "" || at == ".metadata":
		return nil, nil
	case s.Type != holder.Type && (s.Type != "integer" || holder.Type != "number"):
		return nil, []string{at}
	case valuesOf(holder) != nil && len(s.Properties) > 0:
		return nil, nil
	}
	children(s, holder, func(step string, child, counterpart *crd.Schema) {
		m, c := compareSchemas(child, counterpart, at+step)
		missing, conflicts = append(missing, m...), append(conflicts, c...)
	})
	return missing, conflicts
}

// list formats field paths for a message.
func list(paths []string) string {
	const limit = 5
	slices.Sort(paths)
	text := strings.TrimPrefix(strings.ReplaceAll(strings.Join(paths[:min(limit, len(paths))], ", "), ", .", ", "), ".")
	if len(paths) > limit {
		text += " and more"
	}
	return text
}
