// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"bytes"
	_ "embed"
	"go/token"
	"maps"
	"path"
	"slices"
	"strings"
	"text/template"

	"k8s.io/gengo/v2/types"
	openapiutil "k8s.io/kube-openapi/pkg/util"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

//go:embed aliases.go.tmpl
var aliasesTemplate string

// AliasPackage returns the directory of the package that holds aliases of a version's existing types.
func AliasPackage(group *declaration.Group, version string) string {
	return path.Join(path.Dir(path.Dir(group.Dir)), "generated/apis", path.Base(group.Dir), version)
}

// registersItself reports whether a package declares one of the names that register-gen would generate.
func registersItself(pkg *source.Package) bool {
	return slices.ContainsFunc([]string{
		"GroupName", "GroupVersion", "SchemeGroupVersion", "Resource", "SchemeBuilder", "localSchemeBuilder", "AddToScheme", "Install", "addKnownTypes",
	}, pkg.Declares)
}

// aliasExistingTypes prepares existing types for the client generators. Those expect a package named <group>/<version> with the
// output of register-gen, which an existing package need not be. So each such version gets a generated package of aliases, and the
// loaded types move there until restoreTypes is called.
func (g *Generator) aliasExistingTypes() error {
	var versions, defaulted []apiVersion
	for _, group := range g.groups {
		// The hub goes first, so that it gets the types that several versions share.
		for _, version := range append(slices.DeleteFunc(slices.Clone(group.Versions), func(v declaration.Version) bool { return v.Name != group.Version }), group.Spokes()...) {
			kinds := slices.DeleteFunc(slices.Clone(g.kinds), func(k *kind) bool {
				return k.group != group || g.typeOf(k, version.Name) == nil || g.upstream(k.Packages[version.Name])
			})
			if !slices.ContainsFunc(kinds, func(k *kind) bool {
				return k.existing(version.Name) || registersItself(g.sources[k.Packages[version.Name]])
			}) {
				continue
			}
			v := apiVersion{version, group, g.Tree.ImportPath(AliasPackage(group, version.Name))}
			if err := g.addAliasPackage(v, kinds); err != nil {
				return err
			}
			versions = append(versions, v)
			if slices.ContainsFunc(kinds, func(k *kind) bool { return k.existing(version.Name) && (k.Manifest == "" || len(k.Handlers) > 0) }) {
				defaulted = append(defaulted, v)
			}
		}
	}
	for _, v := range versions {
		g.versions = append(slices.DeleteFunc(g.versions, func(other apiVersion) bool { return other.group == v.group && other.Name == v.Name }), v)
	}
	slices.SortStableFunc(g.versions, func(a, b apiVersion) int { return slices.Index(g.groups, a.group) - slices.Index(g.groups, b.group) })
	return g.defaults(defaulted)
}

func (g *Generator) addAliasPackage(v apiVersion, kinds []*kind) error {
	pkg := g.context.Universe.Package(v.path)
	pkg.Name = v.Name
	addMissing(&pkg.Comments,
		"groupName="+v.group.Name, "groupGoName="+path.Base(v.group.Dir), "k8s:defaulter-gen=TypeMeta", modelPackageTag+"="+openapiutil.ToRESTFriendlyName(v.path))
	data := struct {
		Group, Version string
		Imports        []string
		// Aliases maps a type's name to the index of its package in Imports.
		Aliases map[string]int
		Objects []string
		// HasResourceKind is true if a kind needs the name of the function Resource.
		HasResourceKind bool
	}{Group: v.group.Name, Version: v.Name, Aliases: map[string]int{}}
	data.HasResourceKind = slices.ContainsFunc(kinds, func(k *kind) bool { return k.Kind == "Resource" })
	reserved := []string{"SchemeGroupVersion", "AddToScheme"}
	if !data.HasResourceKind {
		reserved = append(reserved, "Resource")
	}
	move := func(t *types.Type) {
		_, custom := customSchema(t)
		if _, moved := g.moved[t]; moved || t.Kind != types.Struct || custom || !token.IsExported(t.Name.Name) || pkg.Types[t.Name.Name] != nil ||
			slices.Contains(reserved, t.Name.Name) {
			return
		}
		if !slices.Contains(data.Imports, t.Name.Package) {
			data.Imports = append(data.Imports, t.Name.Package)
		}
		data.Aliases[t.Name.Name] = slices.Index(data.Imports, t.Name.Package)
		g.moved[t] = movedType{t.Name, g.modelName(t)}
		delete(g.context.Universe.Package(t.Name.Package).Types, t.Name.Name)
		pkg.Types[t.Name.Name], t.Name.Package = t, v.path
	}
	used := map[*types.Type]bool{}
	for _, k := range kinds {
		object := g.typeOf(k, v.Name)
		if k.existing(v.Name) {
			object.SecondClosestCommentLines = nil // may hold the tags of another client
			addMissingToType(object, clientTags(*k.Resource)...)
		}
		for _, t := range []*types.Type{object, g.lookup(k.Packages[v.Name], k.Kind+"List")} {
			markReachable(t, used)
			if t != nil {
				move(t)
				data.Objects = append(data.Objects, t.Name.Name)
			}
		}
	}
	for _, k := range kinds {
		// The payloads of an existing package move too, so that they get their defaults.
		for _, p := range k.Payloads() {
			if t := g.lookup(p.Package, p.Name); t != nil && p.Package == k.Packages[v.Name] && k.existing(v.Name) {
				markReachable(t, used)
			}
		}
	}
	for _, t := range slices.SortedFunc(maps.Keys(used), compareTypes) {
		if slices.Contains(data.Imports, t.Name.Package) {
			t.SecondClosestCommentLines = nil
			move(t)
		}
	}
	var text bytes.Buffer
	if err := template.Must(template.New("").Parse(aliasesTemplate)).Execute(&text, data); err != nil {
		return err
	}
	return g.addFile("register-gen", path.Join(AliasPackage(v.group, v.Name), source.GeneratedPrefix+"register.go"), text.Bytes())
}

// clients generates the clients. applyconfiguration-gen finds the schema of a type by its import path, so it gets a schema in which
// the moved types have other names, and their real names are restored in its output.
func (g *Generator) clients() error {
	var forward, backward []string
	// A name goes before its prefixes.
	for _, t := range slices.Backward(slices.SortedFunc(maps.Keys(g.moved), compareTypes)) {
		model, fromPath := g.moved[t].model, openapiutil.ToRESTFriendlyName(t.Name.String())
		forward, backward = append(forward, model+`"`, fromPath+`"`), append(backward, fromPath, model)
	}
	toPathNames, _ := g.modelNameReplacers()
	if err := g.writeScratch(schemaFile, []byte(toPathNames.Replace(strings.NewReplacer(forward...).Replace(g.swagger)))); err != nil {
		return err
	}
	if err := g.generateClients(); err != nil {
		return err
	}
	_, output := g.outputPackage("applyconfiguration")
	toModelNames := strings.NewReplacer(backward...)
	for file, text := range g.files {
		if strings.HasPrefix(g.Tree.ImportPath(file), output+"/") {
			g.files[file] = []byte(toModelNames.Replace(string(text)))
		}
	}
	return nil
}

// modelName returns the name of a type's OpenAPI definition.
func (g *Generator) modelName(t *types.Type) string {
	if prefix := tagValues(slices.Concat(t.CommentLines, g.context.Universe.Package(t.Name.Package).Comments), modelPackageTag); len(prefix) > 0 {
		return prefix[0] + "." + t.Name.Name
	}
	return openapiutil.ToRESTFriendlyName(t.Name.String())
}

// movedType is the original name of a type that is in a package of aliases.
type movedType struct {
	name  types.Name
	model string
}

func (g *Generator) restoreTypes() {
	for t, original := range g.moved {
		t.Name, g.context.Universe.Package(original.name.Package).Types[original.name.Name] = original.name, t
	}
	clear(g.moved)
}
