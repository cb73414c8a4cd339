// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handwritten

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/version"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// StorageFile is the generated storage of a resource, relative to its package.
const StorageFile = "storage/" + source.GeneratedPrefix + "storage.go"

const (
	storeType  = "github.com/pinnace-io/pinnace/pkg/registry/handlers.Store"
	storeGuide = "docs/extending/own-store.md"
)

// reportHubStore reports a store that would decode objects of the storage version into the hub's type.
func (c checker) reportHubStore(group *declaration.Group, r declaration.Resource) {
	m := r.ComputedMarker
	c.problems.Add(m.Pos, m.String(), "the store uses %[1]s of %[2]s, but the storage version is %[3]s, so stored objects would lose fields; "+
		"use the version that its stored objects have: the type of %[3]s or, only if they are all %[2]s, +pinnace:storedAs=%[2]s. See %[4]s",
		r.Kind, group.HubOf(r), group.StoreVersion(r), storeGuide)
}

// checkStoreVersion requires a marker to change the version of an own store. Only the author knows whether the store can
// read what it holds: the server cannot tell the version of an object without apiVersion.
func (c checker) checkStoreVersion(tree *source.Tree, group *declaration.Group, r declaration.Resource) {
	if !r.Computed {
		return
	}
	if m := r.StoredAsMarker; r.StoredAs != "" {
		if !r.OwnStore() {
			c.problems.Add(m.Pos, m.String(), "on a computed resource requires Handlers.Create, Update, Delete or Watch")
		} else if group.StoreVersion(r) != r.StoredAs {
			c.problems.Add(m.Pos, m.String(), "%s has no version %s", r.Kind, r.StoredAs)
		}
		return
	}
	before, after := path.Base(generatedStorePackage(tree, c.pkg.Dir)), path.Base(group.StorePackage(r))
	if m := r.ComputedMarker; r.OwnStore() && source.IsVersion(before) && source.IsVersion(after) && before != after {
		c.problems.Add(m.Pos, m.String(), "the store of %[1]s would change from %[2]s to %[3]s, so stored objects could lose fields; add "+
			"+pinnace:storedAs=%[2]s to keep its version, or +pinnace:storedAs=%[3]s once it reads both, as with handlers.Codec. See %[4]s",
			r.Kind, before, after, storeGuide)
	}
}

// CheckStoreWithoutGeneratedCode covers what checkStoreVersion cannot see in a module that does not keep its generated code.
func CheckStoreWithoutGeneratedCode(tree *source.Tree, dir string, group *declaration.Group, r declaration.Resource, problems *problem.List) {
	if !r.OwnStore() || r.StoredAs != "" || generatedStorePackage(tree, dir) != "" {
		return
	}
	m, stored := r.ComputedMarker, group.StoreVersion(r)
	for _, other := range slices.Sorted(maps.Keys(r.Packages)) {
		if version.CompareKubeAwareVersionStrings(other, stored) < 0 {
			problems.Add(m.Pos, m.String(), "objects that the store holds as %[1]s would lose fields; add +pinnace:storedAs=%[2]s "+
				"if it has none, or reads them with handlers.Codec. See %[3]s", other, stored, storeGuide)
			return
		}
	}
}

// generatedStorePackage returns the package of the store's type in the existing generated code, or "".
func generatedStorePackage(tree *source.Tree, dir string) string {
	text, err := fs.ReadFile(tree.FS, path.Join(dir, StorageFile))
	if err != nil {
		return ""
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	if err != nil {
		return ""
	}
	for node := range ast.Preorder(file) {
		if instance, ok := node.(*ast.IndexExpr); ok && source.TypeName(file, instance.X) == storeType {
			item := source.TypeName(file, instance.Index)
			return strings.TrimSuffix(item, path.Ext(item))
		}
	}
	return ""
}
