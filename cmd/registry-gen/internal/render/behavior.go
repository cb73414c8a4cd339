// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/hub"
)

// SetBehavior stores the resolved status, scale and printColumn markers, and adds the reset fields that +pinnace:status implies.
func (r *Resource) SetBehavior(b hub.Behavior) {
	r.Behavior = b
	for i, sub := range r.Subresources {
		if !sub.OnlyStatus {
			continue
		}
		if !slices.ContainsFunc(r.ResetFields, func(p declaration.FieldPath) bool { return p.String() == "status" }) {
			r.ResetFields = append(r.ResetFields, declaration.FieldPath{Elements: []string{"status"}})
		}
		for _, name := range b.NonStatusFields {
			r.Subresources[i].ResetFields = append(r.Subresources[i].ResetFields, declaration.FieldPath{Elements: []string{name}})
		}
	}
}

// Decorated reports whether generated code wraps or replaces the hand-written strategy of the main endpoint.
func (r Resource) Decorated() bool { return r.Generation || r.Status || r.Package.DefaultStrategy }

// HandWritten reports whether the resource's package has a hand-written strategy for the subresource s.
func (r Resource) HandWritten(s declaration.Subresource) bool {
	return !s.OnlyStatus || !r.Package.DefaultStatusStrategy
}

// MainStrategy returns a Go expression for the main endpoint's strategy.
func (r Resource) MainStrategy() string {
	expr := "c.Strategy"
	if r.Package.DefaultStrategy {
		expr = r.defaultStrategy()
	}
	if r.Status && r.Manifest == "" {
		expr = "strategy.WithoutStatus(" + expr + ")"
	}
	return r.withGeneration(expr)
}

// SubresourceStrategy returns a Go expression for a subresource's strategy.
func (r Resource) SubresourceStrategy(s declaration.Subresource) string {
	expr := "c." + s.Title()
	if !s.OnlyStatus {
		return r.withGeneration(expr)
	}
	if !r.HandWritten(s) {
		expr = r.defaultStrategy()
	}
	if r.Manifest != "" {
		return expr
	}
	if r.Behavior.Conditions != nil {
		expr = "strategy.WithConditions(" + expr + ", statusConditions)"
	}
	return "strategy.OnlyStatus(" + expr + ")"
}

// defaultStrategy returns the strategy of an endpoint without a hand-written one. The enforcement of a CustomResourceDefinition
// includes the metadata, the status and the generation.
func (r Resource) defaultStrategy() string {
	if r.Manifest != "" {
		return "strategy.Base[*" + r.Type() + "]{}"
	}
	return "strategy.Default[*" + r.Type() + "]{}"
}

func (r Resource) withGeneration(expr string) string {
	if !r.Generation || r.Manifest != "" {
		return expr
	}
	return "strategy.WithGeneration(" + expr + ")"
}

// ValidationType is the type that runs declarative validation.
func (r Resource) ValidationType() string {
	if r.GeneratedValidation {
		return "strategy.GeneratedValidation"
	}
	return "strategy.DeclarativeValidation"
}

// ValidationField returns the Go code that initializes an embedded ValidationType in a struct literal.
func (r Resource) ValidationField() string {
	if r.GeneratedValidation {
		return "GeneratedValidation: strategy.NewGeneratedValidation(c.Scheme, c.GroupVersion.Version)"
	}
	return "DeclarativeValidation: strategy.NewDeclarativeValidation(c.Scheme)"
}

// nilGuard returns a Go statement that guards access to a field of the named variable. The statement returns nil if any pointer
// on the path to the field is nil.
func nilGuard(variable string, a *hub.Access) string {
	if len(a.Pointers) == 0 {
		return ""
	}
	return "if " + anyNil(variable, a) + " {\nreturn nil\n}\n"
}

// anyNil returns a Go expression that is true if a pointer on the path to a field is nil.
func anyNil(variable string, a *hub.Access) string {
	var checks []string
	for _, pointer := range a.Pointers {
		checks = append(checks, variable+"."+pointer+" == nil")
	}
	return strings.Join(checks, " || ")
}

// fieldValue returns a Go expression for a field's value. The generated code must run nilGuard's statement first.
func fieldValue(variable string, a *hub.Access) string {
	if a.Pointer() {
		return "*" + variable + "." + a.Selector
	}
	return variable + "." + a.Selector
}

// fieldOrZero returns a Go expression for a field of obj. If the field is nil, the expression evaluates to zeroValue.
func fieldOrZero(a *hub.Access, zeroValue string) string {
	if a.Pointer() {
		return fmt.Sprintf("ptr.Deref(obj.%s, %s)", a.Selector, zeroValue)
	}
	return "obj." + a.Selector
}
