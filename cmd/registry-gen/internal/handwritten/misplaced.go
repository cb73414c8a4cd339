// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handwritten

import (
	"io/fs"
	"path"
	"slices"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// CheckMisplaced reports strategies under dir whose directory is not named after a declared kind. Call it if a kind has no
// strategy, because a misnamed strategy directory would otherwise silently disable that kind's validation.
func CheckMisplaced(tree *source.Tree, dir string, group *declaration.Group, problems *problem.List) {
	entries, _ := fs.ReadDir(tree.FS, dir) // a group without strategies has no directory
	names := []string{"."}
	for _, entry := range entries {
		if !slices.ContainsFunc(group.Resources, func(r declaration.Resource) bool { return r.Package() == entry.Name() }) {
			names = append(names, entry.Name())
		}
	}
	for _, name := range names {
		pkg, err := tree.Package(path.Join(dir, name))
		if err != nil {
			continue
		}
		for _, constructor := range []string{"NewStrategy", "NewStatusStrategy"} {
			if f, ok := pkg.Func(constructor); ok {
				problems.Add(f.Pos, constructor, "is never called; a strategy must be in %s/<lowercase kind>", dir)
			}
		}
	}
}
