// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"errors"
	"fmt"
	"go/ast"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

const validationGen = "k8s.io/code-generator/cmd/validation-gen"

// validations runs validation-gen. That generator is not available as a library, so it cannot see tags that were added in memory.
// This method therefore writes the tags into copies of the packages, and runs validation-gen on the copies.
func (g *Generator) validations() error {
	if len(g.local) == 0 {
		return nil
	}
	g.report("running validation-gen")
	args := []string{"run", validationGen, "--output-file=" + ValidationsFile}
	for _, importPath := range g.localPackages() {
		if err := g.copyAnnotated(g.local[importPath]); err != nil {
			return err
		}
		args = append(args, g.copyPath(g.local[importPath]))
	}
	restorePaths := strings.NewReplacer(g.Tree.ImportPath(g.scratch), g.Tree.Module)
	if _, err := g.goCommand(args...); err != nil {
		return g.locate("validation-gen", restorePaths.Replace(err.Error()))
	}
	for _, pkg := range g.local {
		file := path.Join(pkg.Dir, ValidationsFile)
		text, err := os.ReadFile(g.scratchPath(file))
		if errors.Is(err, fs.ErrNotExist) {
			continue // the package opts out with +k8s:validation-gen=false
		} else if err != nil {
			return err
		}
		if code := restorePaths.Replace(string(text)); strings.Contains(code, "\nfunc ") {
			if err := g.addFile("validation-gen", file, []byte(code)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (g *Generator) copyPath(pkg *source.Package) string {
	return g.Tree.ImportPath(path.Join(g.scratch, pkg.Dir))
}

type edit struct {
	start, end int
	text       string
}

func (g *Generator) copyAnnotated(pkg *source.Package) error {
	doc := "package " + pkg.Name + "\n"
	for _, file := range pkg.Files {
		name := pkg.Position(file.Package).Filename
		text, err := fs.ReadFile(g.Tree.FS, name)
		if err != nil {
			return err
		}
		edits := g.annotations(pkg, file)
		slices.SortStableFunc(edits, func(a, b edit) int { return b.start - a.start })
		for _, e := range edits {
			text = slices.Replace(text, e.start, e.end, []byte(e.text)...)
		}
		if path.Base(name) == "doc.go" {
			doc = string(text)
		} else if err := g.writeScratch(name, text); err != nil {
			return err
		}
	}
	// validation-gen's linter enforces the stability policy of Kubernetes' own APIs, so turn it off.
	tags := missingTags(g.context.Universe.Package(pkg.Path).Comments, []string{"k8s:validation-gen=TypesWithField=TypeMeta", "k8s:validation-gen-nolint"})
	return g.writeScratch(path.Join(pkg.Dir, "doc.go"), []byte(doc+"\n"+comment(tags)))
}

func (g *Generator) annotations(pkg *source.Package, file *ast.File) []edit {
	var edits []edit
	replace := func(node ast.Node, text string) {
		edits = append(edits, edit{pkg.Position(node.Pos()).Offset, pkg.Position(node.End()).Offset, text})
	}
	for _, spec := range file.Imports {
		if imported := g.local[strings.Trim(spec.Path.Value, `"`)]; imported != nil {
			replace(spec.Path, strconv.Quote(g.copyPath(imported)))
		}
	}
	for spec := range source.Types(file) {
		t := g.lookup(pkg.Path, spec.Name.Name)
		if t == nil || spec.Assign.IsValid() {
			continue
		}
		tags := g.subresourceTags(t)
		if t.Kind == types.Alias {
			tags = g.opaqueTags(t.Underlying)
		}
		at := pkg.Position(spec.Pos())
		lineStart := at.Offset - at.Column + 1
		edits = append(edits, edit{lineStart, lineStart, comment(tags)})

		structType, ok := spec.Type.(*ast.StructType)
		if !ok {
			continue
		}
		positions := source.Fields(spec)
		for _, field := range structType.Fields.List {
			i := slices.Index(positions, field.Pos())
			if i >= len(t.Members) {
				break // a duplicate field, which the compiler reports
			}
			if g.needsPlaceholder(t.Members[i]) {
				replace(field.Type, "[]byte")
				continue
			}
			start := pkg.Position(field.Pos()).Offset
			edits = append(edits, edit{start, start, comment(g.opaqueTags(t.Members[i].Type))})
		}
	}
	return edits
}

func comment(lines []string) string {
	var text strings.Builder
	for _, line := range lines {
		text.WriteString("// " + line + "\n")
	}
	return text.String()
}

// subresourceTags returns the tags that make a kind's generated validation accept requests to its subresources.
func (g *Generator) subresourceTags(t *types.Type) []string {
	const tag = `+k8s:supportsSubresource="/%s"`
	var tags []string
	for _, v := range g.versions {
		for _, r := range v.group.Resources {
			if t.Name != (types.Name{Package: v.path, Name: r.Kind}) {
				continue
			}
			for _, sub := range r.Subresources {
				tags = append(tags, fmt.Sprintf(tag, sub.Name))
			}
			if r.Scale != nil {
				tags = append(tags, fmt.Sprintf(tag, "scale"))
			}
		}
	}
	return tags
}

// opaqueTags returns the tags that turn off validation for types from other modules. The validation functions of those types
// cannot be imported.
func (g *Generator) opaqueTags(t *types.Type) []string {
	foreign := func(t *types.Type) bool {
		return t != nil && named(dereference(t)) && g.local[dereference(t).Name.Package] == nil
	}
	if foreign(t) {
		return []string{"+k8s:opaqueType"}
	}
	var tags []string
	if foreign(t.Key) {
		tags = append(tags, "+k8s:eachKey=+k8s:opaqueType")
	}
	if foreign(t.Elem) {
		tags = append(tags, "+k8s:eachVal=+k8s:opaqueType")
	}
	return tags
}

// needsPlaceholder reports whether a field's type must be hidden from validation-gen. The generator rejects some types, such as
// a map of maps, even if the field has no validation rules.
func (g *Generator) needsPlaceholder(member types.Member) bool {
	t := member.Type
	if t.Elem == nil || underlying(t.Elem).Elem == nil || member.Embedded {
		return false
	}
	return !hasValidationTag(member.CommentLines) && !g.hasRules(t, map[*types.Type]bool{})
}

func (g *Generator) hasRules(t *types.Type, seen map[*types.Type]bool) bool {
	if t == nil || seen[t] || (named(t) && g.local[t.Name.Package] == nil) {
		return false
	}
	seen[t] = true
	return hasValidationTag(t.CommentLines) || g.hasRules(t.Key, seen) || g.hasRules(t.Elem, seen) || g.hasRules(t.Underlying, seen) ||
		slices.ContainsFunc(t.Members, func(m types.Member) bool { return hasValidationTag(m.CommentLines) || g.hasRules(m.Type, seen) })
}
