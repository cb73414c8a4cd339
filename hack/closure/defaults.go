// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"fmt"
	"go/ast"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
)

const (
	defaultsTool = "k8s.io/code-generator/cmd/defaulter-gen"
	defaultsFile = generatedPrefix + "defaults.go"
	// registerFunc is the generated function that registers the defaults of all kinds.
	registerFunc = "RegisterDefaults"
	// defaultsAuthor is the generator name in the file's "Code generated" line.
	defaultsAuthor = "defaulter-gen and hack/closure"
)

// defaults generates the defaulting functions of the declared resources, in each package that enables them.
func defaults(o options) error {
	groups, err := readGroups(o.apis)
	if err != nil {
		return err
	}
	groups = slices.DeleteFunc(groups, func(g group) bool { return !g.defaults })
	if err := removeObsolete(o.apis, groups); err != nil {
		return err
	}
	for _, g := range groups {
		text, err := runDefaulterGen(o, g.dir)
		if err != nil {
			return err
		}
		pruned, err := pruneDefaults(text, g.types, o.header)
		if err != nil {
			return fmt.Errorf("%s: %w", g.dir, err)
		}
		if err := write(filepath.Join(g.dir, defaultsFile), pruned); err != nil {
			return err
		}
	}
	return nil
}

// removeObsolete removes generated defaults from packages that are not in groups, and any directory that this leaves empty.
func removeObsolete(apis string, groups []group) error {
	files, err := fs.Glob(os.DirFS(apis), "*/"+defaultsFile)
	if err != nil {
		return err
	}
	for _, file := range files {
		file = filepath.Join(apis, file)
		dir := filepath.Dir(file)
		if slices.ContainsFunc(groups, func(g group) bool { return g.dir == dir }) {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if !bytes.Contains(text, []byte(defaultsAuthor)) {
			continue
		}
		if err := os.Remove(file); err != nil {
			return err
		}
		_ = os.Remove(dir) // fails if the directory is not empty
	}
	return nil
}

// runDefaulterGen returns the defaulting functions for all kinds in the package's defaulter-gen-input. defaulter-gen can write
// only to the package directory.
func runDefaulterGen(o options, dir string) ([]byte, error) {
	name := filepath.Join(dir, defaultsFile)
	cmd := exec.Command("go", "run", defaultsTool, "--go-header-file", o.headerFile, "--output-file", defaultsFile, "./"+filepath.ToSlash(dir))
	// Show the output only on failure: defaulter-gen warns about every alias whose comment differs from its type's.
	if output, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("defaulter-gen failed: %w\n%s", err, output)
	}
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("defaulter-gen produced no output: it requires its markers in %s and a SetDefaults_* function (%w)", filepath.Join(dir, "doc.go"), err)
	}
	return text, nil
}

// pruneDefaults reduces defaulter-gen's output to the functions that the given types need.
func pruneDefaults(text []byte, types []goType, header []byte) ([]byte, error) {
	s, err := newSource(text)
	if err != nil {
		return nil, err
	}
	functions := s.functions()
	register := functions[registerFunc]
	if register == nil {
		return nil, fmt.Errorf("cannot find function %s in the generated file", registerFunc)
	}

	var kept []ast.Node
	imports := importPaths(s.file)
	for _, statement := range register.Body.List {
		t, ok := registeredType(statement, imports)
		switch {
		case !ok: // the return statement
		case slices.Contains(types, t):
			kept = append(kept, statement)
		default:
			s.cut(statement)
		}
	}
	if len(kept) == 0 {
		return nil, fmt.Errorf("none of %v has defaults", types)
	}
	reached := reach(kept, functions)
	for name, function := range functions {
		if !reached[name] && name != registerFunc {
			s.cut(function)
		}
	}
	return s.finish(header, defaultsAuthor)
}

// registeredType returns the type in a statement such as scheme.AddTypeDefaultingFunc(&v1.DaemonSet{}, …).
func registeredType(statement ast.Stmt, imports map[string]string) (goType, bool) {
	expr, ok := statement.(*ast.ExprStmt)
	if !ok {
		return goType{}, false
	}
	call, ok := expr.X.(*ast.CallExpr)
	if !ok || len(call.Args) == 0 {
		return goType{}, false
	}
	pointer, ok := call.Args[0].(*ast.UnaryExpr)
	if !ok {
		return goType{}, false
	}
	literal, ok := pointer.X.(*ast.CompositeLit)
	if !ok {
		return goType{}, false
	}
	return qualifiedType(literal.Type, imports)
}
