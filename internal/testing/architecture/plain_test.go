// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// skipStyleIfShort leaves a check of style to "make test-all". Users run "make test" to learn whether the code works.
func skipStyleIfShort(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("not applicable: -short does not check style")
	}
}

// folded describes what a node folds into one line, or returns "".
func folded(node ast.Node) string {
	switch n := node.(type) {
	case *ast.IfStmt:
		if hidesEffect(n.Init, n.Cond) {
			return "the condition does not test this effect; give it its own statement"
		}
	case *ast.SwitchStmt:
		if hidesEffect(n.Init, n.Tag) {
			return "the switch does not test this effect; give it its own statement"
		}
	case *ast.BinaryExpr:
		if n.Op == token.LOR && (isAnd(n.X) || isAnd(n.Y)) {
			return "&& inside ||: name that part, or put it in parentheses"
		}
	case *ast.GenDecl:
		if n.Tok == token.CONST && slices.ContainsFunc(n.Specs, func(s ast.Spec) bool { return len(s.(*ast.ValueSpec).Names) > 1 }) {
			return "declare one constant per line"
		}
	}
	return ""
}

func isAnd(e ast.Expr) bool {
	binary, ok := e.(*ast.BinaryExpr)
	return ok && binary.Op == token.LAND
}

// hidesEffect accepts a declaration, and an assignment of one expression whose result the condition tests.
func hidesEffect(init ast.Stmt, condition ast.Expr) bool {
	assignment, ok := init.(*ast.AssignStmt)
	if !ok {
		return init != nil
	}
	if assignment.Tok == token.DEFINE {
		return false
	}
	if assignment.Tok != token.ASSIGN || len(assignment.Rhs) > 1 || condition == nil {
		return true
	}
	for node := range ast.Preorder(condition) {
		tested, ok := node.(ast.Expr)
		if ok && slices.ContainsFunc(assignment.Lhs, func(set ast.Expr) bool { return types.ExprString(set) == types.ExprString(tested) }) {
			return false
		}
	}
	return true
}

func TestCodeIsPlain(t *testing.T) {
	skipStyleIfShort(t)
	t.Parallel()
	for name, source := range readFiles(t, `\.go$`) {
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, name, source, parser.ParseComments|parser.SkipObjectResolution)
		require.NoError(t, err)
		if ast.IsGenerated(file) {
			continue
		}
		for node := range ast.Preorder(file) {
			if problem := folded(node); problem != "" {
				t.Errorf("%s: %s", positions.Position(node.Pos()), problem)
			}
		}
	}
}

func TestFolded(t *testing.T) {
	skipStyleIfShort(t)
	t.Parallel()
	for statement, want := range map[string]bool{
		"if err := f(); err != nil {}":     false,
		"if s.a, err = f(); err != nil {}": false,
		"if a || (b && c) {}":              false,
		"if mu.Lock(); ready {}":           true,
		"if s.a = true; b {}":              true,
		"if n++; n > 1 {}":                 true,
		"switch a = f(); {}":               true,
		"if a || b && c {}":                true,
		"const a, b = 1, 2":                true,
	} {
		function, err := parser.ParseExpr("func() {" + statement + "}")
		require.NoError(t, err)
		got := slices.ContainsFunc(slices.Collect(ast.Preorder(function)), func(n ast.Node) bool { return folded(n) != "" })
		if got != want {
			t.Errorf("%s: folded is %t, want %t", statement, got, want)
		}
	}
}
