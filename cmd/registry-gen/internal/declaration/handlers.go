// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package declaration

import (
	"go/token"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// Handler is an action or a stream: a subresource that a method of the resource's Handlers type serves.
type Handler struct {
	// Name is the last element of the URL.
	Name string
	// Method is the name of the Go method. It can differ from Name only in case.
	Method string
	// Input is an action's request or a stream's options. Response is nil for a stream.
	Input, Response *Payload
	// DryRun is set if the method of an action handles dry runs.
	DryRun bool
	// Methods are a stream's HTTP methods, or nil for GET. Subpath is the option that gets the rest of the path, if any.
	Methods []string
	Subpath string
	Marker  marker.Marker
}

// Stream reports whether the handler is a stream.
func (h Handler) Stream() bool { return h.Response == nil }

// Verbs returns the verbs with which a stream is authorized, in alphabetical order.
func (h Handler) Verbs() []string {
	var verbs []string
	for _, method := range h.Methods {
		verbs = append(verbs, methodVerbs()[method])
	}
	if verbs == nil {
		return []string{"get"}
	}
	slices.Sort(verbs)
	return slices.Compact(verbs)
}

// methodVerbs lacks OPTIONS, for which Kubernetes has no verb.
func methodVerbs() map[string]string {
	return map[string]string{
		"GET": "get", "HEAD": "get", "POST": "create", "PUT": "update", "PATCH": "patch", "DELETE": "delete",
	}
}

// Payload is a type that a handler reads or returns.
type Payload struct {
	// Name is the Go type's name and its API kind. Package is the import path of the type in the hub version.
	Name, Package string
	// Spokes are the versions that have their own type of this name. The others use the hub's type.
	Spokes []string
	Marker marker.Marker
}

// PackageIn returns the import path of the payload's type in a version.
func (p Payload) PackageIn(group *Group, version string) string {
	if slices.Contains(p.Spokes, version) {
		return group.VersionPackage(version)
	}
	return p.Package
}

// WithPayloads returns the actions and streams, and a Handler for the list options, which follow a stream's rules.
func (r Resource) WithPayloads() []Handler {
	if r.ListOptions == nil {
		return r.Handlers
	}
	return append(slices.Clone(r.Handlers), Handler{Input: r.ListOptions, Marker: r.ListOptions.Marker})
}

// Payloads returns the types of the resource's handlers, except the resource's own kind.
func (r Resource) Payloads() []Payload {
	var payloads []Payload
	for _, h := range r.WithPayloads() {
		payloads = append(payloads, *h.Input)
		if !h.Stream() && h.Response.Name != r.Kind {
			payloads = append(payloads, *h.Response)
		}
	}
	return payloads
}

// Payloads returns the payloads of all resources, each name once.
func (g *Group) Payloads() []Payload {
	var payloads []Payload
	for _, r := range g.Resources {
		for _, p := range r.Payloads() {
			if !slices.ContainsFunc(payloads, func(other Payload) bool { return other.Name == p.Name }) {
				payloads = append(payloads, p)
			}
		}
	}
	return payloads
}

func handlerGrammar() []Definition {
	return []Definition{
		{
			Key: "action", Place: OnType, Form: "+pinnace:action=NAME,request=TYPE,response=TYPE[,dryRun=true]", takesValue: true, repeatable: true, read: (*resourceReader).action,
			Help: "A subresource that calls the method NAME of Handlers for each POST. A dry run calls the method only with dryRun=true.",
		},
		{
			Key: "stream", Place: OnType, Form: "+pinnace:stream=NAME,options=TYPE[,methods=METHOD;METHOD][,subpath=OPTION]",
			takesValue: true, repeatable: true, read: (*resourceReader).stream,
			Help: "A long-running subresource that calls the method NAME of Handlers for each GET, " +
				"or for the given HTTP methods. TYPE holds the query parameters, and OPTION gets the rest of the path.",
		},
		{
			Key: "computed", Place: OnType, Form: "+pinnace:computed", read: func(r *resourceReader, m marker.Marker) { r.resource.Computed, r.resource.ComputedMarker = true, m },
			Help: "Declares a resource that is not in etcd. The method List of Handlers returns its objects. " +
				"The methods Create, Update, Delete and Watch add verbs.",
		},
		{
			Key: "listOptions", Place: OnType, Form: "+pinnace:listOptions=TYPE", takesValue: true,
			read: func(r *resourceReader, m marker.Marker) {
				r.resource.ListOptions = r.payload(m, map[string]string{"options": m.Value}, "options")
			},
			Help: "The query parameters of a computed resource. List gets them as a third parameter.",
		},
	}
}

func (r *resourceReader) action(m marker.Marker) {
	known := len(*r.problems)
	name, options := r.options(m, "request", "response", "dryRun")
	h := Handler{Name: name, Input: r.payload(m, options, "request"), Response: r.payload(m, options, "response"), Marker: m}
	if value, ok := options["dryRun"]; ok {
		h.DryRun = r.parseBool(m, "dryRun", value)
	}
	r.addHandler(h, known)
}

func (r *resourceReader) stream(m marker.Marker) {
	known := len(*r.problems)
	name, options := r.options(m, "options", "methods", "subpath")
	h := Handler{Name: name, Input: r.payload(m, options, "options"), Subpath: options["subpath"], Marker: m}
	if _, given := options["subpath"]; given && h.Subpath == "" {
		r.problems.Add(m.Pos, m.String(), "subpath requires the JSON name of a string field of the options")
	}
	if methods, given := options["methods"]; given {
		for method := range strings.SplitSeq(methods, ";") {
			if r.oneOf(m, method, "method", slices.Sorted(maps.Keys(methodVerbs()))) && r.checkUnique(m, h.Methods, method) {
				h.Methods = append(h.Methods, method)
			}
		}
	}
	r.addHandler(h, known)
}

func (r *resourceReader) payload(m marker.Marker, options map[string]string, key string) *Payload {
	name, ok := options[key]
	switch {
	case !ok:
		r.problems.Add(m.Pos, m.String(), "requires the option %s=TYPE", key)
	case !token.IsIdentifier(name) || !token.IsExported(name):
		r.problems.Add(m.Pos, m.String(), "%q is not the name of an exported type; for a type in another package, declare an alias in this one", name)
	}
	return &Payload{Name: name, Marker: m}
}

// addHandler adds h unless its marker has caused a problem. knownProblems is the number of problems before that marker.
func (r *resourceReader) addHandler(h Handler, knownProblems int) {
	// These are the standard subresources, and the other methods of Handlers and of generated clients.
	reserved := []string{
		"status", "scale", "view", "get", "list", "watch", "create", "update", "patch", "apply", "delete", "deletecollection",
		"updatestatus", "applystatus", "getscale", "updatescale", "getclient", "getnamespace", "fake", "resource", "namespace", "kind", r.resource.Singular,
	}
	if r.checkName(h.Marker, h.Name) && slices.Contains(reserved, h.Name) {
		r.problems.Add(h.Marker.Pos, h.Marker.String(), "generated code reserves the name %q; rename the subresource", h.Name)
	}
	if len(*r.problems) == knownProblems {
		h.Method = strings.ToUpper(h.Name[:1]) + h.Name[1:]
		r.resource.Handlers = append(r.resource.Handlers, h)
	}
}

// checkHandlers reports subresources with the same name, and the markers that a computed resource cannot have.
func (r *resourceReader) checkHandlers(given map[string]marker.Marker) {
	names := r.subresourceNames()
	for _, h := range r.resource.Handlers {
		r.checkUnique(h.Marker, names, h.Name)
		names = append(names, h.Name)
	}
	if m, ok := given["listOptions"]; ok && !r.resource.Computed {
		r.problems.Add(m.Pos, m.String(), "requires %scomputed", marker.Prefix)
	}
	if !r.resource.Computed || r.resource.Review {
		return
	}
	r.resource.Verbs = []string{"get", "list"}
	allowed := []string{"resource", "scope", "computed", "shortName", "category", "printColumn", "columns", "selectableField", "fieldLabel", "action", "stream"}
	allowed = append(append(allowed, "listOptions", "storedAs"), slices.Collect(maps.Keys(markerMethods()))...)
	for _, key := range slices.Sorted(maps.Keys(given)) {
		if !slices.Contains(allowed, key) {
			r.problems.Add(given[key].Pos, given[key].String(), "applies only to stored resources and cannot be combined with %scomputed", marker.Prefix)
		}
	}
}

// ResolvePayloads finds the package of each payload: the target of an alias in the declarations package, else the hub version's
// package if it has the type, else the package of the resource's kind.
func (g *Group) ResolvePayloads(tree *source.Tree, declarations *source.Package, problems *problem.List) {
	defines := func(version, name string) bool {
		pkg, err := tree.Package(path.Join(g.Dir, version)) // loading the types reports a syntax error
		return err == nil && pkg.Type(name) != nil && pkg.Alias(name) == ""
	}
	packages := map[string]string{}
	for _, r := range g.Resources {
		for _, h := range r.WithPayloads() {
			for _, p := range []*Payload{h.Input, h.Response} {
				if p == nil {
					continue
				}
				p.Package = r.TypePackage
				if target, ok := strings.CutSuffix(declarations.Alias(p.Name), "."+p.Name); ok {
					p.Package = target
				} else if defines(g.Version, p.Name) {
					p.Package = g.VersionPackage(g.Version)
				}
				// Defaults and validation are generated and registered for each version's package.
				if dir, local := tree.Dir(p.Package); local && p.Package != r.TypePackage && p.Package != g.VersionPackage(g.Version) {
					problems.Add(h.Marker.Pos, h.Marker.String(), "%s is in %s; move it to %s/%s", p.Name, dir, g.Dir, g.Version)
				}
				for _, spoke := range g.Spokes() {
					if g.VersionPackage(spoke.Name) != p.Package && defines(spoke.Name, p.Name) {
						p.Spokes = append(p.Spokes, spoke.Name)
					}
				}
				if p != h.Response || p.Name != r.Kind {
					g.checkPayloadName(*p, packages, problems)
				}
			}
		}
	}
}

// checkPayloadName reports a payload whose kind the group already has. packages maps the earlier payloads to their packages.
func (g *Group) checkPayloadName(p Payload, packages map[string]string, problems *problem.List) {
	meta := []string{"Status", "WatchEvent", "ListOptions", "GetOptions", "DeleteOptions", "CreateOptions", "UpdateOptions", "PatchOptions"}
	switch other, m := packages[p.Name], p.Marker; {
	case slices.ContainsFunc(g.Resources, func(r Resource) bool { return p.Name == r.Kind || p.Name == r.Kind+"List" }):
		problems.Add(m.Pos, m.String(), "%s belongs to a resource; define a separate type. Only a response can be the kind that has the action", p.Name)
	case slices.Contains(meta, p.Name):
		problems.Add(m.Pos, m.String(), "every API group already has the kind %s; rename the type", p.Name)
	case other != "" && other != p.Package:
		problems.Add(m.Pos, m.String(), "%s is in both %s and %s; a kind must be unique within its group", p.Name, other, p.Package)
	}
	packages[p.Name] = p.Package
}
