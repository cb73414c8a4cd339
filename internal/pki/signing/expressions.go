// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	celast "github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/util/version"
	apiservercel "k8s.io/apiserver/pkg/cel"
	"k8s.io/apiserver/pkg/cel/environment"
)

// compiler compiles CEL expressions with kube-apiserver's function libraries and cost limits.
type compiler struct{ env *cel.Env }

func newCompiler(variables map[string]*apiservercel.DeclType) (compiler, error) {
	options := environment.VersionedOptions{IntroducedVersion: version.MajorMinor(1, 0)} // available at every emulated version
	for name, declared := range variables {
		options.EnvOptions = append(options.EnvOptions, cel.Variable(name, declared.CelType()))
		options.DeclTypes = append(options.DeclTypes, declared)
	}
	set, err := environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion()).Extend(options)
	if err != nil {
		return compiler{}, fmt.Errorf("creating the CEL environment: %w", err)
	}
	env, err := set.Env(environment.StoredExpressions)
	return compiler{env}, err
}

type compiledExpression struct {
	cel.Program

	comparesExpirationToZero bool
}

// comparesExpirationToZero reports whether an expression compares spec.expirationSeconds with 0, using == or !=.
func comparesExpirationToZero(ast *cel.Ast) bool {
	isZero := func(e celast.Expr) bool { return e.Kind() == celast.LiteralKind && e.AsLiteral() == types.IntZero }
	calls := celast.MatchDescendants(celast.NavigateAST(ast.NativeRep()), celast.KindMatcher(celast.CallKind))
	return slices.ContainsFunc(calls, func(e celast.NavigableExpr) bool {
		name, args := e.AsCall().FunctionName(), e.AsCall().Args()
		return (name == operators.Equals || name == operators.NotEquals) && slices.ContainsFunc(args, isExpirationTerm) && slices.ContainsFunc(args, isZero)
	})
}

// isExpirationTerm reports whether e is spec.expirationSeconds, or a sum that includes it.
func isExpirationTerm(e celast.Expr) bool {
	if e.Kind() == celast.CallKind && e.AsCall().FunctionName() == operators.Add {
		return slices.ContainsFunc(e.AsCall().Args(), isExpirationTerm)
	}
	return e.Kind() == celast.SelectKind && e.AsSelect().FieldName() == "expirationSeconds"
}

// compile compiles an expression that must have the given result type. It returns nil for an empty expression.
func (c compiler) compile(expression string, result *cel.Type, path *field.Path) (*compiledExpression, field.ErrorList) {
	if expression == "" {
		return nil, nil
	}
	ast, issues := c.env.Compile(expression)
	if issues.Err() != nil {
		var problems []string
		for _, problem := range issues.Errors() {
			problems = append(problems, fmt.Sprintf("line %d, column %d: %s", problem.Location.Line(), problem.Location.Column()+1, problem.Message))
		}
		return nil, field.ErrorList{field.Invalid(path, expression, strings.Join(problems, "; "))}
	}
	if !ast.OutputType().IsExactType(result) {
		return nil, field.ErrorList{field.Invalid(path, expression, fmt.Sprintf("must be of type %s, not %s", result, ast.OutputType()))}
	}
	program, err := c.env.Program(ast)
	if err != nil {
		return nil, field.ErrorList{field.Invalid(path, expression, err.Error())}
	}
	return &compiledExpression{Program: program, comparesExpirationToZero: comparesExpirationToZero(ast)}, nil
}

func evaluate[T bool | string](program *compiledExpression, variables map[string]any) (T, error) {
	var none T
	value, _, err := program.Eval(variables)
	if err != nil {
		return none, err
	}
	result, ok := value.Value().(T)
	if !ok {
		return none, errors.New("the result has an unexpected type")
	}
	return result, nil
}
