// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package render

import (
	"fmt"
	"slices"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/handwritten"
)

// Injects reports whether the group's Provider needs the server's dependency.Set.
func (g Group) Injects() bool {
	return slices.ContainsFunc(g.Resources, func(r Resource) bool { return len(r.Package.Injected) > 0 })
}

// Construct returns the statements of a Provider method that assign the result of the constructor "New" + name to a new variable.
func (r Resource) Construct(variable, name string, c handwritten.Constructor) string {
	if !r.Package.Injected[name] {
		return variable + " := " + r.Constructed(name, c)
	}
	return fmt.Sprintf("%s, err := dependency.Construct[%[2]s.%[3]s](p.Dependencies, %[2]s.New%[3]s, %[4]s)\nif err != nil {\nreturn nil, err\n}",
		variable, r.Package.Name, name, r.Arguments(c))
}

// Constructions returns the statements that call the strategy and column constructors that cannot be called in an expression.
func (r Resource) Constructions() []string {
	var statements []string
	add := func(name string, c handwritten.Constructor) {
		if r.Package.Injected[name] {
			statements = append(statements, r.Construct(constructedVariable(name), name, c))
		}
	}
	if r.StrategyReused() {
		statements = append(statements, r.Construct("strategy", "Strategy", r.Package.Strategy))
	} else {
		add("Strategy", r.Package.Strategy)
	}
	for i, c := range r.Package.Subresources {
		add(r.Subresources[i].Title()+"Strategy", c)
	}
	add("Columns", r.Package.Columns)
	return statements
}

// Constructed returns a Go expression for the result of the constructor "New" + name. It must follow the Constructions.
func (r Resource) Constructed(name string, c handwritten.Constructor) string {
	if r.Package.Injected[name] {
		return constructedVariable(name)
	}
	return r.Package.Name + ".New" + name + "(" + r.Arguments(c) + ")"
}

// constructedVariable returns a name with an uppercase letter, which cannot shadow a resource's package.
func constructedVariable(name string) string { return "injected" + name }
