// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handwritten

import (
	"path"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// handlerMethods returns the methods of the Handlers type in dir, including the promoted ones that are meant for the server.
func handlerMethods(tree *source.Tree, dir string, r declaration.Resource, problems *problem.List) []source.Func {
	m := r.ResourceMarker
	all, err := tree.Methods(dir, handlersType)
	if err != nil {
		problems.Add(m.Pos, m.String(), "cannot determine the methods of Handlers in %s: %s", dir, err)
	}
	var methods []source.Func
	for _, method := range all {
		switch {
		case method.Promoted && !meantForServer(method.Func, r):
		case slices.ContainsFunc(methods, func(f source.Func) bool { return f.Name == method.Name }): // overridden
		case method.Unreachable:
			problems.Add(method.Pos, "", "%[1]s is never called, because Handlers in %[2]s has another field or embedded method of that name; "+
				"declare %[1]s on Handlers itself", method.Name, dir)
		default:
			methods = append(methods, method.Func)
		}
	}
	return methods
}

// meantForServer is false for a method that shares only its name with a handler, such as Update of an embedded database
// or client.
func meantForServer(f source.Func, r declaration.Resource) bool {
	switch f.Name {
	case "View":
		return mentions(f.Params, func(name string) bool { return path.Ext(name) == ".Info" || path.Ext(name) == "."+r.Kind })
	case "List":
		return len(f.Params) > 1 && f.Params[1].Type == queryType
	case "Watch":
		return r.Computed && len(f.Params) > 1 && f.Params[1].Type == queryType
	case "Revision":
		return r.Has("watch") && r.Computed
	case "Get":
		return r.Computed && len(f.Params) == 3 && f.Params[2].Type == "string" && mentionsKind(f.Results, r)
	case "Create", "Update", "Delete":
		return r.Computed && len(f.Params) == 2 && mentionsKind(f.Params, r)
	}
	return slices.ContainsFunc(r.Handlers, func(h declaration.Handler) bool { return strings.EqualFold(h.Name, f.Name) })
}

// mentionsKind reports whether a parameter has the resource's type, in any API version. It goes by the names of
// packages, because the verbs are needed before the versions have been located.
func mentionsKind(params []source.Param, r declaration.Resource) bool {
	return mentions(params, func(name string) bool {
		pkg, isKind := strings.CutSuffix(name, "."+r.Kind)
		return isKind && (strings.HasSuffix(pkg, r.TypePackage) || source.IsVersion(path.Base(pkg)))
	})
}

// mentions reports whether any spelling of a parameter's type matches.
func mentions(params []source.Param, matches func(typeName string) bool) bool {
	return slices.ContainsFunc(params, func(p source.Param) bool {
		return matches(p.Type) || matches(p.Source) || slices.ContainsFunc(p.Aliases, matches)
	})
}
