// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"go/ast"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

const (
	openAPITool     = "k8s.io/kube-openapi/cmd/openapi-gen"
	openAPIFile     = generatedPrefix + "openapi.go"
	definitionsFunc = "GetOpenAPIDefinitions"
	modelNameFunc   = "OpenAPIModelName"

	metaPackage = "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// serverTypes returns the non-resource types that k8s.io/apiserver refers to in its routes (pkg/endpoints/installer.go,
// pkg/endpoints/discovery, pkg/server/routes). Table and PartialObjectMetadata are served, but are omitted because kube-apiserver
// does not publish their schemas.
func serverTypes() []goType {
	types := []goType{{"k8s.io/apimachinery/pkg/version", "Info"}}
	for _, name := range []string{
		"APIGroup", "APIGroupList", "APIResourceList", "APIVersions", // discovery
		"DeleteOptions", "Patch", "Status", "WatchEvent", // bodies of requests and responses
	} {
		types = append(types, goType{metaPackage, name})
	}
	return types
}

// openAPI generates the definitions of all served types. It starts with the resources' packages, and reruns openapi-gen with more
// packages until every reference resolves.
func openAPI(o options) error {
	groups, err := readGroups(o.apis)
	if err != nil {
		return err
	}
	roots := serverTypes()
	for _, g := range groups {
		roots = append(roots, g.types...)
	}
	packages := packagesOf(roots)
	for {
		text, err := runOpenAPIGen(o, packages)
		if err != nil {
			return err
		}
		pruned, err := pruneOpenAPI(text, roots, o.header)
		if missing := (missingPackages)(nil); errors.As(err, &missing) {
			if packages, err = missing.addTo(packages); err != nil {
				return err
			}
			continue
		}
		if err != nil {
			return err
		}
		return write(filepath.Join(o.outputDir, openAPIFile), pruned)
	}
}

func runOpenAPIGen(o options, packages []string) ([]byte, error) {
	dir, err := os.MkdirTemp("", "openapi-gen")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// The report lists upstream fields that violate API naming rules. They cannot be fixed here, so it is discarded.
	args := []string{
		"run", openAPITool, "--go-header-file", o.headerFile, "--output-dir", dir, "--output-file", openAPIFile,
		"--output-pkg", "openapi", "--report-filename", filepath.Join(dir, "report"),
	}
	cmd := exec.Command("go", append(args, packages...)...)
	if output, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("openapi-gen failed: %w\n%s", err, output)
	}
	return os.ReadFile(filepath.Join(dir, openAPIFile))
}

// missingPackages is an error that lists referenced packages for which openapi-gen generated no definitions.
type missingPackages []string

func (m missingPackages) Error() string {
	return fmt.Sprintf("no definitions of packages %q", []string(m))
}

// addTo appends the missing packages to inputPackages. It fails if a package is already listed, because the caller would
// otherwise retry forever.
func (m missingPackages) addTo(inputPackages []string) ([]string, error) {
	for _, pkg := range m {
		if slices.Contains(inputPackages, pkg) {
			return nil, fmt.Errorf("openapi-gen skipped %s; add +k8s:openapi-gen=true to the package's doc.go", pkg)
		}
	}
	return append(inputPackages, m...), nil
}

// pruneOpenAPI reduces openapi-gen's output to the definitions of the root types and of all types that they refer to. If a whole
// package has no definitions, the error is a missingPackages. If only individual types have none, it is an ordinary error.
func pruneOpenAPI(text []byte, roots []goType, header []byte) ([]byte, error) {
	s, err := newSource(text)
	if err != nil {
		return nil, err
	}
	d, err := readDefinitions(s)
	if err != nil {
		return nil, err
	}
	kept, err := d.closure(roots)
	if err != nil {
		return nil, err
	}

	var from []ast.Node
	for t, entry := range d.entries {
		if kept[t] {
			from = append(from, entry.Value)
		} else {
			s.cut(entry)
		}
	}
	reached := reach(from, d.functions)
	for name, function := range d.functions {
		if !reached[name] && name != definitionsFunc {
			s.cut(function)
		}
	}
	return s.finish(header, "openapi-gen and hack/closure")
}

type definitions struct {
	functions map[string]*ast.FuncDecl
	// entries are the entries of the map that GetOpenAPIDefinitions returns.
	entries map[goType]*ast.KeyValueExpr
	imports map[string]string
}

func readDefinitions(s *source) (*definitions, error) {
	d := &definitions{functions: s.functions(), entries: map[goType]*ast.KeyValueExpr{}, imports: importPaths(s.file)}
	function := d.functions[definitionsFunc]
	if function == nil {
		return nil, fmt.Errorf("cannot find function %s in the generated file", definitionsFunc)
	}
	var nameless []string
	ast.Inspect(function.Body, func(node ast.Node) bool {
		entry, ok := node.(*ast.KeyValueExpr)
		if !ok {
			return true
		}
		if t, ok := d.modelName(entry.Key); ok {
			d.entries[t] = entry
		} else {
			nameless = append(nameless, string(s.text[s.set.Position(entry.Key.Pos()).Offset:s.set.Position(entry.Key.End()).Offset]))
		}
		return false
	})
	if len(nameless) > 0 {
		// Reject types that have no OpenAPI model name. References to them would use their Go names, which would not match the
		// names of the published definitions.
		return nil, fmt.Errorf("these types have no %s(): %s\nadd +k8s:openapi-model-package=NAME to their package's doc.go and run openapi-gen, "+
			"with --output-model-name-file", modelNameFunc, strings.Join(nameless, ", "))
	}
	return d, nil
}

// closure returns the roots and all types that their definitions refer to.
func (d *definitions) closure(roots []goType) (map[goType]bool, error) {
	described := map[string]bool{}
	for t := range d.entries {
		described[t.pkg] = true
	}

	kept := map[goType]bool{}
	missing := map[string]bool{}
	var errs []error
	for queue := slices.Clone(roots); len(queue) > 0; queue = queue[1:] {
		t := queue[0]
		if kept[t] {
			continue
		}
		kept[t] = true
		switch entry := d.entries[t]; {
		case entry != nil:
			queue = append(queue, d.references(entry)...)
		case described[t.pkg]:
			errs = append(errs, fmt.Errorf("no OpenAPI definition for %s", t))
		default:
			missing[t.pkg] = true
		}
	}
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	if len(missing) > 0 {
		return nil, missingPackages(slices.Sorted(maps.Keys(missing)))
	}
	return kept, nil
}

func (d *definitions) references(entry *ast.KeyValueExpr) []goType {
	nodes := []ast.Node{entry.Value}
	for name := range reach(nodes, d.functions) {
		nodes = append(nodes, d.functions[name].Body)
	}
	var types []goType
	for _, node := range nodes {
		ast.Inspect(node, func(node ast.Node) bool {
			if expr, ok := node.(ast.Expr); ok {
				if t, ok := d.modelName(expr); ok {
					types = append(types, t)
				} else if t, ok := goName(expr); ok {
					types = append(types, t)
				}
			}
			return true
		})
	}
	return types
}

// modelName returns the type in an expression such as v1.DaemonSet{}.OpenAPIModelName().
func (d *definitions) modelName(expr ast.Expr) (goType, bool) {
	call, ok := expr.(*ast.CallExpr)
	if !ok {
		return goType{}, false
	}
	method, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || method.Sel.Name != modelNameFunc {
		return goType{}, false
	}
	literal, ok := method.X.(*ast.CompositeLit)
	if !ok {
		return goType{}, false
	}
	return qualifiedType(literal.Type, d.imports)
}

// goName returns the type in an expression such as ref("k8s.io/api/apps/v1.DaemonSet"). openapi-gen uses this form for types
// outside its input packages, because it does not know whether they have a model name.
func goName(expr ast.Expr) (goType, bool) {
	call, ok := expr.(*ast.CallExpr)
	if !ok || len(call.Args) != 1 {
		return goType{}, false
	}
	if function, ok := call.Fun.(*ast.Ident); !ok || function.Name != "ref" {
		return goType{}, false
	}
	literal, ok := call.Args[0].(*ast.BasicLit)
	if !ok {
		return goType{}, false
	}
	name, err := strconv.Unquote(literal.Value)
	dot := strings.LastIndexByte(name, '.')
	if err != nil || dot < 0 {
		return goType{}, false
	}
	return goType{name[:dot], name[dot+1:]}, true
}

func packagesOf(types []goType) []string {
	packages := map[string]bool{}
	for _, t := range types {
		packages[t.pkg] = true
	}
	return slices.Sorted(maps.Keys(packages))
}

func write(name string, text []byte) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	return os.WriteFile(name, text, 0o644)
}
