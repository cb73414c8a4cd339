// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handwritten

import (
	"slices"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// AdoptMethods gives a computed resource the verbs for the methods in its package, which is in dir.
func AdoptMethods(tree *source.Tree, dir string, r *declaration.Resource, problems *problem.List) {
	if !r.Computed || r.Review {
		return
	}
	methods := handlerMethods(tree, dir, *r, &problem.List{}) // Check reports the problems
	r.AdoptMethods(func(name string) bool {
		return slices.ContainsFunc(methods, func(f source.Func) bool { return f.Name == name })
	}, problems)
}

// storeMethods returns the methods that a computed resource needs for its verbs. item is the kind's qualified type.
func storeMethods(r declaration.Resource, item string) []method {
	list := method{"List", []string{contextType, queryType}, []string{"[]" + item, "error"}}
	if options := r.ListOptions; options != nil {
		list.params = append(list.params, "*"+options.Package+"."+options.Name)
	}
	methods, write := []method{list}, []string{contextType, "*" + item}
	if r.Has("create") {
		methods = append(methods, method{"Create", write, []string{"*" + item, "error"}})
	}
	if r.Has("update") {
		methods = append(methods, method{"Update", write, []string{"*" + item, "error"}})
	}
	if r.Has("delete") {
		methods = append(methods, method{"Delete", write, []string{"error"}})
	}
	if r.Has("watch") {
		send := "func(handlers.Change[" + r.Kind + "]) error"
		methods = append(methods,
			method{"Watch", []string{contextType, queryType, send}, []string{"error"}},
			method{"Revision", []string{contextType}, []string{"int64", "error"}})
	}
	return methods
}
