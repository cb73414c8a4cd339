// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package render renders Go files from validated declarations.
//
// Templates refer to packages by their conventional names, and the imports are derived from the rendered code. A template
// therefore looks like the file that it produces.
package render

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strconv"
	"strings"
	"text/template"
	"time"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
)

//go:embed templates/*.tmpl
var templates embed.FS

// Renderer renders the generated files of one module.
type Renderer struct {
	// Header is the license comment at the top of every file, without a trailing newline.
	Header string
	// Module is the module path. Its packages form the last import group.
	Module string
	// Support is the import path prefix of Pinnace's runtime packages, such as apis/resource and registry/strategy.
	Support string
}

type imports map[string]string

func (i imports) add(name, imported string) error {
	if other, ok := i[name]; ok && other != imported {
		return fmt.Errorf("%s and %s would both be imported as %s; rename one of them", other, imported, name)
	}
	i[name] = imported
	return nil
}

// imports returns the packages that any template can use.
func (r Renderer) imports() imports {
	return imports{
		"context":             "context",
		"fmt":                 "fmt",
		"maps":                "maps",
		"strconv":             "strconv",
		"strings":             "strings",
		"ptr":                 "k8s.io/utils/ptr",
		"generichandlers":     path.Join(r.Support, "registry/handlers"),
		"genericview":         path.Join(r.Support, "registry/view"),
		"errors":              "errors",
		"genericcrd":          path.Join(r.Support, "registry/crd"),
		"genericconvert":      path.Join(r.Support, "apis/convert"),
		"genericscale":        path.Join(r.Support, "registry/scale"),
		"time":                "time",
		"apierrors":           "k8s.io/apimachinery/pkg/api/errors",
		"operation":           "k8s.io/apimachinery/pkg/api/operation",
		"metainternalversion": "k8s.io/apimachinery/pkg/apis/meta/internalversion",
		"metav1":              "k8s.io/apimachinery/pkg/apis/meta/v1",
		"fields":              "k8s.io/apimachinery/pkg/fields",
		"labels":              "k8s.io/apimachinery/pkg/labels",
		"runtime":             "k8s.io/apimachinery/pkg/runtime",
		"schema":              "k8s.io/apimachinery/pkg/runtime/schema",
		"field":               "k8s.io/apimachinery/pkg/util/validation/field",
		"watch":               "k8s.io/apimachinery/pkg/watch",
		"authenticator":       "k8s.io/apiserver/pkg/authentication/authenticator",
		"authorizer":          "k8s.io/apiserver/pkg/authorization/authorizer",
		"generic":             "k8s.io/apiserver/pkg/registry/generic",
		"genericregistry":     "k8s.io/apiserver/pkg/registry/generic/registry",
		"rest":                "k8s.io/apiserver/pkg/registry/rest",
		"apistorage":          "k8s.io/apiserver/pkg/storage",
		"names":               "k8s.io/apiserver/pkg/storage/names",
		"cache":               "k8s.io/client-go/tools/cache",
		"clock":               "k8s.io/utils/clock",
		"fieldpath":           "sigs.k8s.io/structured-merge-diff/v6/fieldpath",
		"dependency":          path.Join(r.Support, "registry/dependency"),
		"metadataview":        path.Join(r.Support, "registry/metadataview"),
		"resource":            path.Join(r.Support, "apis/resource"),
		"strategy":            path.Join(r.Support, "registry/strategy"),
		"table":               path.Join(r.Support, "registry/table"),
	}
}

// Install renders the install code of a group.
func (r Renderer) Install(g Group) ([]byte, error) {
	imports := r.imports()
	for _, resource := range g.Resources {
		if err := imports.add(typeAlias(resource.TypePackage), resource.TypePackage); err != nil {
			return nil, err
		}
		if pkg := resource.ClientPackage; pkg != "" {
			if err := imports.add(typeAlias(pkg), pkg); err != nil {
				return nil, err
			}
		}
	}
	if err := imports.addVersions(g); err != nil {
		return nil, err
	}
	if err := imports.addPayloads(g); err != nil {
		return nil, err
	}
	return r.file("install.go.tmpl", g, imports)
}

// Storage renders the storage of a resource.
func (r Renderer) Storage(resource Resource) ([]byte, error) {
	imports := r.imports()
	err := errors.Join(
		imports.add(typeAlias(resource.TypePackage), resource.TypePackage),
		imports.add(resource.Package.Name, resource.Package.Path),
	)
	if resource.OwnStore() {
		stored := resource.Group.StorePackage(resource.Resource)
		err = errors.Join(err, imports.add(typeAlias(stored), stored))
	}
	if resource.New != "" || resource.MetadataView != "" || resource.Enforcer() != "" {
		err = errors.Join(err, imports.add(resource.Declarations(), resource.Group.Path))
	}
	if err != nil {
		return nil, err
	}
	if resource.Review {
		return r.file("review.go.tmpl", resource, imports)
	}
	if resource.Computed && !resource.OwnStore() {
		return r.file("computed.go.tmpl", resource, imports)
	}
	return r.file("storage.go.tmpl", resource, imports)
}

// Provider renders the storage provider of a group.
func (r Renderer) Provider(g Group) ([]byte, error) {
	imports := r.imports()
	for _, resource := range g.Resources {
		err := errors.Join(
			imports.add(resource.Package.Name, resource.Package.Path),
			imports.add(resource.StorageName(), path.Join(resource.Package.Path, "storage")),
		)
		if err != nil {
			return nil, err
		}
	}
	return r.file("provider.go.tmpl", g, imports)
}

// GroupRef is the template data for one entry in the list of groups.
type GroupRef struct {
	// Package and Path are the name and import path of the declarations package. RESTPath is the provider's import path.
	Package, Path, RESTPath string
	// Func is the function that describes the group. It defaults to Group.
	Func string
	// Injects is set if the provider needs the server's dependency.Set.
	Injects bool
	// ListedAsStored names the stored resources whose lists reach no hand-written code, apart from the conversions to other versions.
	ListedAsStored []string
}

// Name returns the import name of the declarations package.
func (g GroupRef) Name() string { return ImportName(g.Package) }

// RESTName returns the import name of the provider's package.
func (g GroupRef) RESTName() string { return g.Package + "rest" }

// GroupList is the template data for the registry package.
type GroupList struct {
	Groups []GroupRef
	// OpenAPI is the import path of the groups' OpenAPI definitions, if --all generates them.
	OpenAPI string
	// DeclareTypes is true if the types Group and Deps must be generated, because the package does not declare them.
	DeclareTypes bool
}

// Groups renders the list of groups.
func (r Renderer) Groups(groups GroupList) ([]byte, error) {
	imports := r.imports()
	imports["pinnaceregistry"], imports["generatedopenapi"] = path.Join(r.Support, "registry"), groups.OpenAPI
	for _, g := range groups.Groups {
		if err := errors.Join(imports.add(g.Name(), g.Path), imports.add(g.RESTName(), g.RESTPath)); err != nil {
			return nil, err
		}
	}
	return r.file("groups.go.tmpl", groups, imports)
}

// ImportName returns the import name for a declarations package or a strategy package. It appends "pkg" if the name is already
// used by generated code or by the Go language.
func ImportName(name string) string {
	if _, taken := (Renderer{}).imports()[name]; taken || token.IsKeyword(name) || slices.Contains(locals(), name) || types.Universe.Lookup(name) != nil {
		return name + "pkg"
	}
	return name
}

// locals returns the variable names that the templates use. An imported package with one of these names could be shadowed.
func locals() []string {
	return []string{"adapter", "c", "ctx", "deps", "err", "existing", "getter", "key", "name", "obj", "ok", "options", "p", "predicate", "r", "storage", "store", "typed", "validate"}
}

// file executes a template, adds the header and imports, and formats the result.
func (r Renderer) file(name string, data any, known imports) ([]byte, error) {
	parsed, err := template.New(name).Funcs(functions()).ParseFS(templates, "templates/*.tmpl")
	if err != nil {
		return nil, err
	}
	var code bytes.Buffer
	if err := parsed.Execute(&code, data); err != nil {
		return nil, err
	}
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, code.Bytes(), parser.SkipObjectResolution)
	if err != nil {
		return nil, fmt.Errorf("the template produced invalid Go code: %w\n%s", err, code.Bytes())
	}

	head := fset.Position(file.Name.End()).Offset
	var out bytes.Buffer
	fmt.Fprintf(&out, "%s\n\n// Code generated by registry-gen. DO NOT EDIT.\n\n", r.Header)
	out.Write(code.Bytes()[:head])
	out.WriteString("\n\n" + r.importDecl(usedImports(file, known)))
	out.Write(code.Bytes()[head:])
	formatted, err := format.Source(wrapComments(out.Bytes()))
	if err != nil {
		return nil, fmt.Errorf("formatting generated code: %w", err)
	}
	return formatted, nil
}

func usedImports(file *ast.File, known imports) imports {
	found := imports{}
	ast.Inspect(file, func(node ast.Node) bool {
		if selector, ok := node.(*ast.SelectorExpr); ok {
			if name, ok := selector.X.(*ast.Ident); ok && known[name.Name] != "" {
				found[name.Name] = known[name.Name]
			}
		}
		return true
	})
	return found
}

// importDecl returns an import declaration with three groups: standard library, third party, and this module.
func (r Renderer) importDecl(used imports) string {
	groups := make([][]string, 3)
	for name, imported := range used {
		group := 1
		switch first, _, _ := strings.Cut(imported, "/"); {
		case !strings.Contains(first, "."):
			group = 0
		case imported == r.Module, strings.HasPrefix(imported, r.Module+"/"):
			group = 2
		}
		line := strconv.Quote(imported)
		if path.Base(imported) != name {
			line = name + " " + line
		}
		groups[group] = append(groups[group], line)
	}
	var blocks []string
	for _, lines := range groups {
		if len(lines) > 0 {
			slices.SortFunc(lines, func(a, b string) int { return strings.Compare(a[strings.Index(a, `"`):], b[strings.Index(b, `"`):]) })
			blocks = append(blocks, strings.Join(lines, "\n"))
		}
	}
	return "import (\n" + strings.Join(blocks, "\n\n") + "\n)\n"
}

func functions() template.FuncMap {
	return template.FuncMap{
		"quote":       strconv.Quote,
		"jsonLiteral": jsonLiteral,
		"quoted":      quoted,
		"seconds":     func(d time.Duration) string { return fmt.Sprintf("%d * time.Second", d/time.Second) },
		"nilGuard":    nilGuard,
		"fieldValue":  fieldValue,
		"fieldOrZero": fieldOrZero,
		"strings": func(values []string) string {
			return "[]string{" + quoted(values) + "}"
		},
		"paths": func(paths []declaration.FieldPath) string {
			var values []string
			for _, p := range paths {
				values = append(values, p.String())
			}
			return "[]string{" + quoted(values) + "}"
		},
		"fieldpaths": func(paths []declaration.FieldPath) string {
			var values []string
			for _, p := range paths {
				values = append(values, "fieldpath.MakePathOrDie("+quoted(p.Elements)+")")
			}
			return strings.Join(values, ", ")
		},
	}
}

func quoted(values []string) string {
	all := make([]string, 0, len(values))
	for _, v := range values {
		all = append(all, strconv.Quote(v))
	}
	return strings.Join(all, ", ")
}
