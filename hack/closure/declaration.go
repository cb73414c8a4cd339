// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
)

const (
	resourceMarker  = "+pinnace:resource="
	reviewMarker    = "+pinnace:review"
	clientMarker    = "+pinnace:clientType="
	defaultsMarker  = "+k8s:defaulter-gen="
	generatedPrefix = "zz_generated."
)

type goType struct {
	pkg, name string
}

func (t goType) String() string { return t.pkg + "." + t.name }

type group struct {
	dir string
	// types are the versioned Go types of the declared resources, each followed by its list type.
	types []goType
	// defaults is set if the package has the defaulter-gen marker.
	defaults bool
}

// readGroups returns the groups in the subdirectories of apisDir. It fails if there are none, because a wrong directory would
// otherwise produce a server without schemas.
func readGroups(apisDir string) ([]group, error) {
	entries, err := os.ReadDir(apisDir)
	if err != nil {
		return nil, fmt.Errorf("reading declarations: %w", err)
	}
	var groups []group
	for _, entry := range entries {
		if !entry.IsDir() {
			continue
		}
		g, err := readGroup(filepath.Join(apisDir, entry.Name()))
		if err != nil {
			return nil, err
		}
		if len(g.types) > 0 {
			groups = append(groups, g)
		}
	}
	if len(groups) == 0 {
		return nil, fmt.Errorf("no type in the packages of %s is marked %s", apisDir, resourceMarker)
	}
	return groups, nil
}

func readGroup(dir string) (group, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return group{}, fmt.Errorf("reading declarations: %w", err)
	}
	g := group{dir: dir}
	for _, entry := range entries {
		name := entry.Name()
		if filepath.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") || strings.HasPrefix(name, generatedPrefix) {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, name), nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return group{}, fmt.Errorf("reading declarations: %w", err)
		}
		types, err := declaredTypes(file)
		if err != nil {
			return group{}, fmt.Errorf("%s: %w", filepath.Join(dir, name), err)
		}
		g.types = append(g.types, types...)
		g.defaults = g.defaults || hasMarker(file.Doc, defaultsMarker)
	}
	return g, nil
}

func declaredTypes(file *ast.File) ([]goType, error) {
	imports := importPaths(file)
	var types []goType
	for _, decl := range file.Decls {
		general, ok := decl.(*ast.GenDecl)
		if !ok || general.Tok != token.TYPE {
			continue
		}
		for _, spec := range general.Specs {
			spec := spec.(*ast.TypeSpec)
			if !hasMarker(general.Doc, resourceMarker) && !hasMarker(spec.Doc, resourceMarker) {
				continue
			}
			t, ok := qualifiedType(spec.Type, imports)
			if !ok || !spec.Assign.IsValid() {
				return nil, fmt.Errorf("type %s is marked %s, but is not an alias of another package's type", spec.Name.Name, resourceMarker)
			}
			for _, doc := range []*ast.CommentGroup{general.Doc, spec.Doc} {
				if pkg := markerValue(doc, clientMarker); pkg != "" {
					t.pkg = pkg
				}
			}
			types = append(types, t)
			if !hasMarker(general.Doc, reviewMarker) && !hasMarker(spec.Doc, reviewMarker) {
				types = append(types, goType{t.pkg, t.name + "List"})
			}
		}
	}
	return types, nil
}

func hasMarker(doc *ast.CommentGroup, marker string) bool {
	_, found := find(doc, marker)
	return found
}

// markerValue returns the text that follows the marker on its line, or "" if the comment does not contain the marker.
func markerValue(doc *ast.CommentGroup, marker string) string {
	value, _ := find(doc, marker)
	return value
}

func find(doc *ast.CommentGroup, marker string) (string, bool) {
	if doc == nil {
		return "", false
	}
	for _, comment := range doc.List {
		if value, found := strings.CutPrefix(strings.TrimSpace(strings.TrimPrefix(comment.Text, "//")), marker); found {
			return value, true
		}
	}
	return "", false
}

func importPaths(file *ast.File) map[string]string {
	paths := map[string]string{}
	for _, spec := range file.Imports {
		importPath, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			continue // unreachable: the parser rejects invalid import paths
		}
		name := path.Base(importPath)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		paths[name] = importPath
	}
	return paths
}

// qualifiedType resolves an expression such as v1.DaemonSet.
func qualifiedType(expr ast.Expr, imports map[string]string) (goType, bool) {
	selector, ok := expr.(*ast.SelectorExpr)
	if !ok {
		return goType{}, false
	}
	pkg, ok := selector.X.(*ast.Ident)
	if !ok || imports[pkg.Name] == "" {
		return goType{}, false
	}
	return goType{imports[pkg.Name], selector.Sel.Name}, true
}
