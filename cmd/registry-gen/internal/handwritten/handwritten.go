// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package handwritten checks declarations against the hand-written strategies, columns, hooks and registration functions. It
// checks names and constructor parameters; the compiler checks the remaining types in the generated code.
package handwritten

import (
	"errors"
	"fmt"
	"go/token"
	"path"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// Dependency is a constructor parameter that generated code can inject.
type Dependency int

// The supported dependencies.
const (
	// Clock is a clock.PassiveClock.
	Clock Dependency = iota
	// Authorizer is an authorizer.Authorizer.
	Authorizer
	// Strategy is the resource's own Strategy.
	Strategy
	// Rules is an authorizer.RuleResolver.
	Rules
	// Authenticator is an authenticator.Request for bearer tokens. Audiences is the list of the server's token audiences.
	Authenticator
	Audiences
	// Provided is a value from the server's dependency.Set.
	Provided
)

const (
	clockType      = "k8s.io/utils/clock.PassiveClock"
	authorizerType = "k8s.io/apiserver/pkg/authorization/authorizer.Authorizer"
	strategyType   = "Strategy"
	rulesType      = "k8s.io/apiserver/pkg/authorization/authorizer.RuleResolver"
	requestType    = "k8s.io/apiserver/pkg/authentication/authenticator.Request"
	audiencesType  = "k8s.io/apiserver/pkg/authentication/authenticator.Audiences"
	schemePointer  = "*k8s.io/apimachinery/pkg/runtime.Scheme"
	groupVersion   = "k8s.io/apimachinery/pkg/runtime/schema.GroupVersion"
)

// Constructor lists a constructor's parameters in order.
type Constructor []Dependency

// Package describes a resource's hand-written package.
type Package struct {
	// Path is the import path and Name is the package name.
	Path, Name string
	// Strategy holds the parameters of NewStrategy, and Columns holds those of NewColumns. Subresources holds the parameters of
	// each subresource strategy's constructor, in declaration order.
	Strategy     Constructor
	Columns      Constructor
	Subresources []Constructor
	// DefaultStrategy and DefaultStatusStrategy are set if that endpoint has no hand-written strategy and uses strategy.Default.
	DefaultStrategy, DefaultStatusStrategy bool
	// Handlers is nil if the resource has no action, stream or view, and is not computed.
	Handlers *Handlers
	// DeclaresHandlers is set if generated code can refer to a type Handlers, even if it needs none of its methods.
	DeclaresHandlers bool
	// Injected has the result type's name of each constructor that takes a Provided parameter or returns an error.
	Injected map[string]bool
}

// Check parses the resource's package in dir, and reports mismatches between it and the declaration.
func Check(tree *source.Tree, dir string, group *declaration.Group, r declaration.Resource, problems *problem.List) Package {
	m := r.ResourceMarker
	pkg, err := tree.Package(dir)
	switch {
	case errors.Is(err, source.ErrNoPackage):
		pkg = &source.Package{Dir: dir, Path: tree.ImportPath(dir), Name: r.Package()}
	case err != nil:
		problems.Add(m.Pos, m.String(), "could not read %s: %s", dir, err)
		return Package{}
	}

	c := checker{pkg: pkg, problems: problems, injected: map[string]bool{}}
	c.checkUnused(r)
	for _, hook := range hooks(r.Kind) {
		if m, ok := r.Hooks[hook.name]; ok {
			c.checkFunction(m, hook)
		}
	}
	for _, f := range r.SelectableFields {
		if f.Function != "" {
			c.checkExportedFunction(f.Path.Marker, signature{f.Function, 1, 1, "func " + f.Function + "(*" + r.Kind + ") string"})
		}
	}
	methods := handlerMethods(tree, dir, r, problems)
	c.checkStoreVersion(tree, group, r)
	result := Package{Path: pkg.Path, Name: pkg.Name, Injected: c.injected, Handlers: c.handlers(group, r, methods)}
	if spec := pkg.Type(handlersType); spec != nil {
		result.DeclaresHandlers = spec.TypeParams == nil
	}
	c.checkView(r, result.Handlers)
	allowed := []string{clockType, authorizerType}
	if r.Review {
		allowed = append(allowed, rulesType, requestType, audiencesType)
	}
	// The default strategy can reset only status fields, and only if +pinnace:status is set. Any other reset field needs a
	// hand-written strategy.
	resets := slices.ContainsFunc(r.ResetFields, func(p declaration.FieldPath) bool { return !r.Status || p.Elements[0] != "status" })
	result.DefaultStrategy = !r.Review && !resets && !c.defines("Strategy")
	if r.Computed && !r.Writable() {
		c.checkNoStrategy(r)
		result.DefaultStrategy = true
	}
	if !result.DefaultStrategy {
		result.Strategy = c.constructor(m, "Strategy", allowed)
	}
	for _, sub := range r.Subresources {
		if sub.OnlyStatus && !c.defines("StatusStrategy") {
			result.DefaultStatusStrategy = true
			result.Subresources = append(result.Subresources, nil)
			continue
		}
		result.Subresources = append(result.Subresources,
			c.constructor(sub.Marker, sub.Title()+"Strategy", []string{clockType, authorizerType, strategyType}))
	}
	if r.Columns {
		result.Columns = c.constructor(r.ColumnsMarker, "Columns", []string{clockType})
	}
	return result
}

// defines reports whether the package declares a type with the given name (exported or not), or the constructor "New" + name.
func (c checker) defines(name string) bool {
	_, ok := c.pkg.Func("New" + name)
	return ok || c.pkg.Type(name) != nil || c.pkg.Type(strings.ToLower(name[:1])+name[1:]) != nil
}

// signature describes an expected function: its name, its number of parameters and its number of results.
type signature struct {
	name            string
	params, results int
	// form is the signature to print in error messages.
	form string
}

func hooks(kind string) []signature {
	return []signature{
		{declaration.HookDelete, 3, 3, "func Delete(context.Context, *registry.Store, strategy.DeleteRequest) (runtime.Object, bool, error)"},
		{declaration.HookShouldDeleteDuringUpdate, 4, 1, "func ShouldDeleteDuringUpdate(ctx context.Context, key string, obj, existing *" + kind + ") bool"},
	}
}

// CheckGroup checks that a group's markers match the functions in its declarations package. It reports an error if a marker
// requires a function that does not exist, or if a function such as RegisterConversions exists but no marker enables it.
func CheckGroup(pkg *source.Package, group *declaration.Group, problems *problem.List) {
	c := checker{pkg: pkg, problems: problems}
	c.defaults(group)
	c.checkRegistration(group.ConversionsMarker, group, registration{
		function: "RegisterConversions", key: "conversions", declared: group.Conversions,
		form: "func RegisterConversions(*runtime.Scheme, schema.GroupVersion) error", params: []string{schemePointer, groupVersion},
	})
	c.checkRegistration(group.ValidationsMarker, group, registration{
		function: "RegisterValidations", key: "validations", declared: group.Validations,
		form: "func RegisterValidations(*runtime.Scheme) error", params: []string{schemePointer},
	})
	for _, r := range group.Resources {
		if name := r.Normalize; name != "" {
			c.checkFunction(r.NormalizeMarker, signature{name, 1, 1, "func " + name + "(*" + r.Kind + ") error"})
		} else {
			c.neverCalled("Normalize"+r.Kind, "normalize=Normalize"+r.Kind, "the declaration of "+r.Kind, r.ResourceMarker)
		}
		if name := r.New; name != "" {
			c.checkExportedFunction(r.NewMarker, signature{name, 0, 1, "func " + name + "() *" + r.Kind})
		} else {
			c.neverCalled("New"+r.Kind, "new=New"+r.Kind, "the declaration of "+r.Kind, r.ResourceMarker)
		}
		if name := r.MetadataView; name != "" {
			c.checkExportedFunction(r.MetadataViewMarker, signature{name, 1, 1, "func " + name + "(*" + r.Kind + ") *" + r.Kind})
		}
		if name := r.FieldLabel; name != "" {
			c.checkFunction(r.FieldLabelMarker, signature{name, 2, 3, "func " + name + "(label, value string) (string, string, error)"})
		}
		if m := r.ClientTypeMarker; r.ClientPackage != "" && !group.Conversions {
			problems.Add(m.Pos, m.String(), "no conversion is registered between the two types; add %sconversions to %s", marker.Prefix, declaration.OnPackage)
		}
		if m := r.StoredAsMarker; r.StoredAs != "" && !r.Computed && !slices.Contains(r.DecodedVersions, r.StoredAs) {
			problems.Add(m.Pos, m.String(), "stored objects could not be read; add %sdecodedVersion=%s", marker.Prefix, r.StoredAs)
		}
		for i, version := range r.DecodedVersions {
			if m := r.DecodedVersionMarkers[i]; version == group.Version {
				problems.Add(m.Pos, m.String(), "%s is the served version, which is always decoded", version)
			}
		}
	}
}

type checker struct {
	pkg      *source.Package
	problems *problem.List
	// injected becomes Package.Injected.
	injected map[string]bool
}

// defaults reports SetDefaults functions without +pinnace:defaults, and missing or misplaced defaulter-gen markers.
func (c checker) defaults(group *declaration.Group) {
	if !group.Defaults {
		funcs := c.pkg.Funcs()
		if i := slices.IndexFunc(funcs, func(f source.Func) bool { return strings.HasPrefix(f.Name, "SetDefaults_") }); i >= 0 {
			c.neverCalled(funcs[i].Name, "defaults", declaration.OnPackage.String(), group.GroupMarker)
		}
		return
	}
	if _, byHand := c.pkg.Func("RegisterDefaults"); byHand {
		return
	}
	const doc = "doc.go" // gengo reads package comments only from this file
	pos, ok := c.pkg.Comment("+k8s:defaulter-gen=")
	switch m := group.DefaultsMarker; {
	case !ok:
		c.problems.Add(m.Pos, m.String(), "RegisterDefaults is not generated; add +k8s:defaulter-gen=TypeMeta and +k8s:defaulter-gen-input=TYPES_PACKAGE to %s/%s", c.pkg.Dir, doc)
	case path.Base(pos.Filename) != doc:
		c.problems.Add(pos, "+k8s:defaulter-gen", "defaulter-gen reads its markers in %s only; move them to %s/%s", doc, c.pkg.Dir, doc)
	}
}

type registration struct {
	function, key string
	declared      bool
	form          string
	params        []string
}

func (c checker) checkRegistration(m marker.Marker, group *declaration.Group, r registration) {
	if !r.declared {
		c.neverCalled(r.function, r.key, declaration.OnPackage.String(), group.GroupMarker)
		return
	}
	if c.pkg.HasFunc(source.GeneratedPrefix+"*.go", r.function) && r.key == "validations" {
		return // validation-gen generated the function, so it needs no check
	}
	f, ok := c.checkFunction(m, signature{r.function, len(r.params), 1, r.form})
	if !ok {
		return
	}
	same := f.Results[0].Type == "error"
	for i, param := range f.Params {
		same = same && param.Type == r.params[i]
	}
	if !same {
		c.problems.Add(f.Pos, m.String(), "%s has the wrong parameter or result types; expected %s", r.function, r.form)
	}
}

// checkExportedFunction is like checkFunction, but also requires an exported name, because the generated storage calls the
// function from another package.
func (c checker) checkExportedFunction(m marker.Marker, want signature) {
	if !token.IsExported(want.name) {
		c.problems.Add(m.Pos, m.String(), "another package calls %s, so it must be exported", want.name)
		return
	}
	c.checkFunction(m, want)
}

// checkFunction reports a function that is missing or has the wrong number of parameters or results.
func (c checker) checkFunction(m marker.Marker, want signature) (source.Func, bool) {
	f, ok := c.pkg.Func(want.name)
	switch {
	case !ok:
		c.problems.Add(m.Pos, m.String(), "package %s has no %s; expected %s", c.pkg.Path, want.name, want.form)
		return f, false
	case len(f.Params) != want.params || len(f.Results) != want.results:
		c.problems.Add(f.Pos, m.String(), "%s has the wrong number of parameters or results; expected %s", want.name, want.form)
		return f, false
	}
	return f, true
}

// checkUnused reports constructors and hooks that no marker enables. Generated code would silently ignore them.
func (c checker) checkUnused(r declaration.Resource) {
	declared := map[string]bool{"NewStrategy": true}
	for _, sub := range r.Subresources {
		declared["New"+sub.Title()+"Strategy"] = true
	}
	where := "the declaration of " + r.Kind
	for _, f := range c.pkg.Funcs() {
		name, ok := strings.CutPrefix(f.Name, "New")
		name, isStrategy := strings.CutSuffix(name, "Strategy")
		if ok && isStrategy && !declared[f.Name] {
			c.neverCalled(f.Name, "subresource="+strings.ToLower(name), where, r.ResourceMarker)
		}
	}
	if !r.Columns {
		c.neverCalled("NewColumns", "columns", where, r.ResourceMarker)
	}
	if !r.Hooked(declaration.HookShouldDeleteDuringUpdate) {
		c.neverCalled("ShouldDeleteDuringUpdate", "hook=ShouldDeleteDuringUpdate", where, r.ResourceMarker)
	}
	if f, ok := c.pkg.Func("Delete"); ok && !r.Hooked(declaration.HookDelete) && len(f.Params) == 3 && strings.HasSuffix(f.Params[2].Type, "/strategy.DeleteRequest") {
		c.neverCalled("Delete", "hook=Delete", where, r.ResourceMarker)
	}
}

// neverCalled reports an error if the package defines funcName, because nothing calls that function without missingMarker. The
// message tells the user where to add the marker: location describes the place, and existingMarker supplies its file and line.
func (c checker) neverCalled(funcName, missingMarker, location string, existingMarker marker.Marker) {
	if f, ok := c.pkg.Func(funcName); ok {
		c.problems.Add(f.Pos, marker.Prefix+missingMarker, "is missing, so %s is never called; add it to %s (%s:%d)",
			funcName, location, existingMarker.Pos.Filename, existingMarker.Pos.Line)
	}
}

// constructor returns the parameters of the function "New" + name. It reports a missing function, a wrong result type, and any
// parameter whose type is neither listed in the allowed argument nor one that the server's Setup can provide.
func (c checker) constructor(m marker.Marker, name string, allowed []string) Constructor {
	f, ok := c.pkg.Func("New" + name)
	if !ok {
		c.problems.Add(m.Pos, m.String(), "package %s has no constructor New%s; expected func New%s() %s, with optional parameters %s", c.pkg.Path, name, name, name, joinShortNames(allowed))
		return nil
	}
	fails := len(f.Results) == 2 && f.Results[1].Type == "error"
	if (len(f.Results) != 1 && !fails) || f.Results[0].Type != name {
		c.problems.Add(f.Pos, m.String(), "New%[1]s must return %[1]s or (%[1]s, error)", name)
	}
	var params Constructor
	seen := map[string]bool{}
	for _, param := range f.Params {
		if isProvided(param) && !seen[param.Source] {
			seen[param.Source] = true
			params = append(params, Provided)
			continue
		}
		if err := checkParam(param, allowed, seen); err != nil {
			c.problems.Add(param.Pos, m.String(), "New%s %s", name, err)
			continue
		}
		seen[param.Type] = true
		params = append(params, dependencies()[param.Type])
	}
	if fails || slices.Contains(params, Provided) {
		c.injected[name] = true
	}
	return params
}

func dependencies() map[string]Dependency {
	return map[string]Dependency{
		clockType: Clock, authorizerType: Authorizer, strategyType: Strategy,
		rulesType: Rules, requestType: Authenticator, audiencesType: Audiences,
	}
}

func checkParam(param source.Param, allowed []string, seen map[string]bool) error {
	if seen[param.Type] || seen[param.Source] {
		return fmt.Errorf("has more than one parameter of type %s", param.Source)
	}
	if slices.Contains(allowed, param.Type) {
		return nil
	}
	return fmt.Errorf("has a parameter of unsupported type %s; supported types: %s, and named types that the server's Setup provides", param.Source, joinShortNames(allowed))
}

func joinShortNames(types []string) string {
	short := make([]string, 0, len(types))
	for _, t := range types {
		short = append(short, t[strings.LastIndex(t, "/")+1:])
	}
	return strings.Join(short, ", ")
}
