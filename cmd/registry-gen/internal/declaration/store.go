// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package declaration

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
)

// markerMethods maps the markers that a computed resource can have only with a certain method to that method.
func markerMethods() map[string]string {
	return map[string]string{
		"generation": "Update", "status": "Update", "scale": "Update", "subresource": "Update", "resetFields": "Update",
		"garbageCollection": "Delete",
	}
}

// AdoptMethods gives a computed resource the verbs for the methods that its Handlers type has.
func (r *Resource) AdoptMethods(has func(method string) bool, problems *problem.List) {
	for method, verbs := range map[string][]string{
		"Create": {"create"}, "Update": {"patch", "update"}, "Delete": {"delete", "deletecollection"}, "Watch": {"watch"},
	} {
		if has(method) {
			r.Verbs = append(r.Verbs, verbs...)
		}
	}
	slices.Sort(r.Verbs)
	for _, key := range slices.Sorted(maps.Keys(markerMethods())) {
		if m, given := r.Given[key]; given && !has(markerMethods()[key]) {
			problems.Add(m.Pos, m.String(), "on a computed resource requires the method Handlers.%s", markerMethods()[key])
		}
	}
	if m, given := r.Given["garbageCollection"]; given && strings.Contains(m.String(), "OrphanDependents") && !has("Update") {
		problems.Add(m.Pos, m.String(), "on a computed resource requires the method Handlers.Update")
	}
	// Writes, watches and the namespace controller all need a list of every object.
	if m, given := r.Given["listOptions"]; given && r.OwnStore() {
		problems.Add(m.Pos, m.String(), "cannot be combined with Handlers.Create, Update, Delete or Watch")
	}
}

// Writable reports whether clients can create or update objects.
func (r Resource) Writable() bool { return r.Has("create") || r.Has("update") }

// OwnStore reports whether the resource is computed and has more verbs than get and list. It then has the registry of a
// stored kind, on top of the methods of its Handlers type.
func (r Resource) OwnStore() bool {
	return r.Computed && (r.Writable() || r.Has("delete") || r.Has("watch"))
}

// StoreVersion returns the version of the Go type in a computed resource's methods. A store that the server writes to
// follows the group's storage version, as etcd does.
func (g *Group) StoreVersion(r Resource) string {
	version := r.StoredAs
	if r.Writable() {
		version = cmp.Or(version, g.StorageVersion)
	}
	if !r.OwnStore() || r.Packages[version] == "" {
		return g.HubOf(r)
	}
	return version
}

// StorePackage returns the import path of the kind's Go type in its StoreVersion.
func (g *Group) StorePackage(r Resource) string {
	return cmp.Or(r.Packages[g.StoreVersion(r)], r.TypePackage)
}
