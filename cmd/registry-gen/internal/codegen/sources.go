// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"fmt"
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strings"

	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/crd"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// source parses a package of any module.
func (g *Generator) source(importPath string) (pkg *source.Package, err error) {
	if pkg := g.sources[importPath]; pkg != nil {
		return pkg, nil
	}
	if dir, own := g.Tree.Dir(importPath); own {
		pkg, err = g.Tree.Package(dir)
	} else if dir, listErr := g.goCommand("list", "-find", "-f={{.Dir}}", "--", importPath); listErr != nil {
		err = listErr
	} else {
		pkg, err = g.Tree.Imported(importPath, strings.TrimSpace(string(dir)))
	}
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", importPath, err)
	}
	g.sources[importPath] = pkg
	return pkg, nil
}

// tag is a comment line that starts with "+". The text omits that character.
type tag struct {
	pos  token.Position
	text string
	// block is set for a tag between /* and */, where controller-tools does not look.
	block bool
}

var tagLine = regexp.MustCompile(`^(?://|/\*)?\s*\+([A-Za-z].*?)\s*$`)

func tagsIn(pkg *source.Package, comment *ast.CommentGroup) []tag {
	if comment == nil {
		return nil
	}
	var tags []tag
	for _, c := range comment.List {
		pos, text, block := pkg.Position(c.Pos()), c.Text, strings.HasPrefix(c.Text, "/*")
		if block {
			text = strings.TrimSuffix(text, "*/")
		}
		for line := range strings.SplitSeq(text, "\n") {
			if match := tagLine.FindStringSubmatch(line); match != nil {
				tags = append(tags, tag{pos, match[1], block})
			}
			pos.Line++
		}
	}
	return tags
}

// name returns the text before the tag's value or arguments.
func (t tag) name() string {
	if end := strings.IndexAny(t.text, "=(> "); end >= 0 {
		return strings.TrimSuffix(t.text[:end], ":")
	}
	return t.text
}

func (t tag) kubebuilder() bool { return strings.HasPrefix(t.text, "kubebuilder:") }

// site is a named type, or one of its fields.
type site struct {
	owner *types.Type
	// field is an index in owner.Members, or -1 for the type itself.
	field int
}

func (s site) place() crd.Place {
	if s.field < 0 {
		return crd.OnType
	}
	return crd.OnField
}

func (s site) valueType() *types.Type {
	if s.field < 0 {
		return s.owner
	}
	return s.owner.Members[s.field].Type
}

// comments returns the lines that the Kubernetes generators will read.
func (s site) comments() *[]string {
	if s.field < 0 {
		return &s.owner.CommentLines
	}
	return &s.owner.Members[s.field].CommentLines
}

func (s site) String() string {
	if s.field < 0 {
		return s.owner.Name.Name
	}
	return s.owner.Name.Name + "." + s.owner.Members[s.field].Name
}

// sites returns the reachable types that are not upstream types, and their fields, in a stable order.
func (g *Generator) sites() []site {
	var sites []site
	for t := range g.reachable {
		for field := -1; field < len(t.Members) && !g.upstream(t.Name.Package); field++ {
			sites = append(sites, site{t, field})
		}
	}
	slices.SortStableFunc(sites, func(a, b site) int { return compareTypes(a.owner, b.owner) })
	return sites
}

// declared returns the source of a site. The result is empty for an upstream type.
func (g *Generator) declared(s site) (*source.Package, source.Declaration) {
	pkg := g.sources[s.owner.Name.Package]
	if pkg == nil {
		return nil, source.Declaration{}
	}
	return pkg, pkg.Declaration(s.owner.Name.Name, s.field)
}

// tags returns the tags in a site's doc comment. It adds the kubebuilder markers of the preceding comment, as controller-tools does.
func (g *Generator) tags(s site) []tag {
	tags, known := g.siteTags[s]
	if !known {
		pkg, declaration := g.declared(s)
		detached := slices.DeleteFunc(tagsIn(pkg, declaration.Detached), func(t tag) bool { return !t.kubebuilder() })
		tags = append(detached, tagsIn(pkg, declaration.Doc)...)
		if declaration.Inherited != "" {
			tags = g.inheritedTags(s, declaration.Inherited)
		}
		g.siteTags[s] = tags
	}
	return tags
}

// inheritedTags returns the tags of a field of "type A B", which are in the declaration of B.
func (g *Generator) inheritedTags(s site, from string) []tag {
	name := types.ParseFullyQualifiedName(from)
	if g.upstream(name.Package) {
		return nil
	}
	if _, err := g.source(name.Package); err != nil || g.lookup(name.Package, name.Name) == nil {
		return nil // the compiler reports this
	}
	return g.tags(site{g.lookup(name.Package, name.Name), s.field})
}

func (g *Generator) hasTag(s site, names ...string) bool {
	return slices.ContainsFunc(g.tags(s), func(t tag) bool { return slices.Contains(names, t.name()) })
}

// position returns the source position of the field with the given index in t. If there is no such field, it returns the position
// of t, which must not be an upstream type.
func (g *Generator) position(t *types.Type, field int) token.Position {
	pkg, declaration := g.declared(site{t, field})
	return pkg.Position(declaration.Pos)
}
