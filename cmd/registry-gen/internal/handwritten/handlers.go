// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handwritten

import (
	"go/token"
	"path"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

const (
	handlersType = "Handlers"
	contextType  = "context.Context"
	userType     = "k8s.io/apiserver/pkg/authentication/user.Info"
	queryType    = "github.com/pinnace-io/pinnace/pkg/registry/handlers.Query"
)

// Handlers describes a resource's Handlers type.
type Handlers struct {
	// Constructor holds the parameters of NewHandlers. Without that function, Constructed is false and the zero value is used.
	Constructor Constructor
	Constructed bool
	// View and Get are set if the type has that optional method.
	View, Get bool
}

// method is the signature that a marker requires. The types are in the format of source.Param.Type.
type method struct {
	name            string
	params, results []string
}

// String returns the method as an author would write it, but with import paths for packages that have the same name.
func (m method) String() string {
	ambiguous := func(name string) bool {
		own := strings.TrimSuffix(name, path.Ext(name))
		return slices.ContainsFunc(slices.Concat(m.params, m.results), func(t string) bool {
			other := strings.TrimLeft(strings.TrimSuffix(t, path.Ext(t)), "[]*")
			return other != own && path.Base(other) == path.Base(own)
		})
	}
	short := func(types []string) string {
		var names []string
		for _, t := range types {
			if name := strings.TrimLeft(t, "[]*"); !ambiguous(name) {
				t = strings.TrimSuffix(t, name) + path.Base(name)
			}
			names = append(names, t)
		}
		return strings.Join(names, ", ")
	}
	results := short(m.results)
	if len(m.results) > 1 {
		results = "(" + results + ")"
	}
	return "func (Handlers) " + m.name + "(" + short(m.params) + ") " + results
}

// handlers checks the Handlers type against the markers, and records the spelling of each method in r.Handlers. It returns nil
// if generated code does not need the type.
func (c checker) handlers(group *declaration.Group, r declaration.Resource, methods []source.Func) *Handlers {
	find := func(name string) (source.Func, bool) {
		i := slices.IndexFunc(methods, func(f source.Func) bool { return token.IsExported(f.Name) && strings.EqualFold(f.Name, name) })
		if i < 0 {
			return source.Func{}, false
		}
		return methods[i], true
	}
	has := func(name string) bool {
		return slices.ContainsFunc(methods, func(f source.Func) bool { return f.Name == name })
	}
	result := &Handlers{View: has("View") && !r.Review, Get: has("Get") && r.Computed}
	c.checkUnusedMethods(r, methods)
	if len(r.Handlers) == 0 && !r.Computed && !result.View {
		return nil
	}

	check := func(m marker.Marker, want method) {
		cause := m.String()
		if want.name == "View" { // no marker asks for a view
			cause = ""
		}
		f, ok := find(want.name)
		switch {
		case !ok || f.Name != want.name:
			c.problems.Add(m.Pos, m.String(), "package %s has no method Handlers.%s; expected %s", c.pkg.Path, want.name, want)
		case !sameTypes(f.Params, want.params) || !sameTypes(f.Results, want.results):
			c.problems.Add(f.Pos, cause, "%s has the wrong parameters or results; expected %s", want.name, want)
		}
	}
	item := r.TypePackage + "." + r.Kind
	for i, h := range r.Handlers {
		if f, ok := find(h.Name); ok {
			r.Handlers[i].Method = f.Name
		}
		response := "net/http.Handler"
		if !h.Stream() {
			response = "*" + h.Response.Package + "." + h.Response.Name
		}
		check(h.Marker, method{r.Handlers[i].Method, []string{contextType, "*" + item, "*" + h.Input.Package + "." + h.Input.Name}, []string{response, "error"}})
	}
	stored := group.StorePackage(r) + "." + r.Kind
	if list, _ := find("List"); returnsListOf(list, item) && !returnsListOf(list, stored) {
		c.reportHubStore(group, r)
		stored = item // one error is enough
	}
	if r.Computed {
		for _, want := range storeMethods(r, stored) {
			check(r.ComputedMarker, want)
		}
	}
	if result.Get {
		check(r.ComputedMarker, method{"Get", []string{contextType, "string", "string"}, []string{"*" + stored, "error"}})
	}
	if result.View {
		check(r.ResourceMarker, method{"View", []string{contextType, userType, "*" + item}, []string{"*" + item}})
	}
	if _, result.Constructed = c.pkg.Func("New" + handlersType); result.Constructed {
		result.Constructor = c.constructor(r.ResourceMarker, handlersType, []string{clockType, authorizerType})
	}
	return result
}

func returnsListOf(f source.Func, item string) bool {
	return sameTypes(f.Results, []string{"[]" + item, "error"})
}

// sameTypes compares parameters with the wanted types.
func sameTypes(params []source.Param, want []string) bool {
	return slices.EqualFunc(params, want, func(param source.Param, want string) bool {
		if strings.HasPrefix(want, "func(") { // the compiler checks the rest
			return param.Type == "func"
		}
		qualified := strings.TrimLeft(want, "[]*")
		prefix, name := strings.TrimSuffix(want, qualified), path.Ext(qualified)
		if param.Type == "" { // the import's name cannot be told from its path, so the compiler must check the package
			qualifier, ok := strings.CutSuffix(strings.TrimPrefix(param.Source, prefix), name)
			return name != "" && ok && strings.HasPrefix(param.Source, prefix) && token.IsIdentifier(qualifier)
		}
		return param.Type == want || slices.Contains(param.Aliases, want)
	})
}

// checkUnusedMethods reports the methods that have the signature of a handler, but no marker.
func (c checker) checkUnusedMethods(r declaration.Resource, methods []source.Func) {
	for _, f := range methods {
		name := strings.ToLower(f.Name)
		declared := slices.ContainsFunc(r.Handlers, func(h declaration.Handler) bool { return h.Name == name })
		if declared || !token.IsExported(f.Name) || len(f.Results) != 2 || len(f.Params) < 2 || f.Params[0].Type != contextType {
			continue
		}
		var missing string
		switch {
		case f.Params[1].Type == queryType && f.Name == "List" && !r.Computed:
			missing = "computed"
		case len(r.Handlers) == 0, len(f.Params) != 3, !strings.HasSuffix(f.Params[1].Source, "."+r.Kind), !strings.HasPrefix(f.Params[2].Source, "*"):
			continue // without any marker, the type may be unrelated
		case f.Results[0].Type == "net/http.Handler":
			missing = "stream=" + name
		default:
			missing = "action=" + name
		}
		m := r.ResourceMarker
		c.problems.Add(f.Pos, marker.Prefix+missing, "is missing, so %s is never called; add it to the declaration of %s (%s:%d), or unexport the method",
			f.Name, r.Kind, m.Pos.Filename, m.Pos.Line)
	}
}

// checkNoStrategy reports a strategy that a computed resource would ignore.
func (c checker) checkNoStrategy(r declaration.Resource) {
	if f, ok := c.pkg.Func("NewStrategy"); ok {
		c.problems.Add(f.Pos, r.ComputedMarker.String(),
			"Handlers has no method Create or Update, so NewStrategy is never called")
	}
}
