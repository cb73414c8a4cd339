// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
)

// servedSuffix replaces HeaderSuffix in the files of Served, so that they are not taken for those of Generator.Run.
const servedSuffix = " via registry-gen --openapi. DO NOT EDIT."

// Served generates code for kinds whose Go types are complete, such as those of k8s.io/api: the OpenAPI definitions, and the
// defaults of each group with +k8s:defaulter-gen. Both cover only the types that the kinds use, where the upstream
// generators would cover whole packages. It returns the files, and the earlier ones that are no longer generated.
func Served(config Config, base string, groups []*declaration.Group) (files map[string][]byte, orphans []string, err error) {
	g := newGenerator(config, base, groups)
	g.suffix = servedSuffix
	roots := routeTypes()
	var defaulted []string
	for _, group := range groups {
		for _, r := range group.Resources {
			roots = append(roots, publishedTypes(group, r)...)
		}
		pkg, err := g.source(group.Path)
		if err != nil {
			return nil, nil, err
		}
		if _, found := pkg.Comment("+k8s:defaulter-gen="); found {
			defaulted = append(defaulted, group.Path)
		}
	}
	if err := g.loadServed(roots); err != nil {
		return nil, nil, err
	}
	err = g.withScratch(func() error { return errors.Join(g.openAPI(), g.servedDefaults(defaulted)) })
	if err != nil {
		return nil, nil, err
	}
	existing, err := fs.Glob(g.Tree.FS, path.Join(base, "apis", "*", DefaultsFile))
	return g.files, slices.DeleteFunc(existing, func(file string) bool {
		text, _ := fs.ReadFile(g.Tree.FS, file) // a file that cannot be read is left alone
		return g.files[file] != nil || !bytes.Contains(text, []byte(servedSuffix))
	}), err
}

// routeTypes returns the types that k8s.io/apiserver refers to in its routes. Like kube-apiserver, it leaves out Table and
// PartialObjectMetadata.
func routeTypes() []types.Name {
	names := []types.Name{{Package: "k8s.io/apimachinery/pkg/version", Name: "Info"}}
	for name := range strings.FieldsSeq("APIGroup APIGroupList APIResourceList APIVersions DeleteOptions Patch Status WatchEvent") {
		names = append(names, types.Name{Package: "k8s.io/apimachinery/pkg/apis/meta/v1", Name: name})
	}
	return names
}

// publishedTypes returns the types of a resource as clients see them.
func publishedTypes(group *declaration.Group, r declaration.Resource) []types.Name {
	return slices.DeleteFunc(rootsOf(group, r), func(name types.Name) bool {
		hidden := r.ClientPackage != "" && name.Package == r.TypePackage
		return hidden || (r.Review && name.Name == r.Kind+"List")
	})
}

func (g *Generator) loadServed(roots []types.Name) error {
	if err := g.loadTypes(roots); err != nil {
		return err
	}
	referenced := map[*types.Type]bool{}
	for _, root := range roots {
		t := g.lookup(root.Package, root.Name)
		if t == nil {
			return fmt.Errorf("no OpenAPI definition for %s: there is no such type", root)
		}
		markReachable(t, g.reachable)
		referenced[t] = true
	}
	packages := map[string]bool{}
	for t := range g.reachable {
		packages[t.Name.Package] = true
		for _, member := range t.Members {
			inlined := member.Embedded && jsonName(member) == ""
			for part := member.Type; part != nil && !inlined; part = cmp.Or(part.Elem, part.Underlying) {
				referenced[part] = true
			}
		}
	}
	// A type that is only ever inlined needs no definition.
	maps.DeleteFunc(g.reachable, func(t *types.Type, _ bool) bool { return !referenced[t] })
	_, err := g.context.LoadPackages(slices.Sorted(maps.Keys(packages))...)
	return err
}
