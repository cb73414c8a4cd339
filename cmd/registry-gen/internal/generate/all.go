// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package generate

import (
	"bytes"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/codegen"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/handwritten"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/hub"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/render"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

func (g *generator) checkWithoutAll() {
	const text = "requires registry-gen --all"
	for _, group := range g.groups {
		// Fail if the existing code was generated with --all. A run without --all would silently drop the generated defaults and
		// validations.
		if m := group.GroupMarker; codegen.IsOutput(g.Tree, path.Join(base(group.Dir), codegen.OpenAPIFile)) {
			g.problems.Add(m.Pos, m.String(), "%s, which generated the existing code", text)
			continue
		}
		for _, spoke := range group.Spokes() {
			g.problems.Add(spoke.Marker.Pos, spoke.Marker.String(), text)
		}
		for _, r := range group.Resources {
			if m, given := r.Given["crd"]; given {
				g.problems.Add(m.Pos, m.String(), text)
			}
			if r.Scale != nil {
				g.problems.Add(r.Scale.Marker.Pos, r.Scale.Marker.String(), text)
			}
		}
	}
}

// wholeBase returns the base directory and its groups, all of which must be among the requested ones.
func (g *generator) wholeBase(reason string) (string, []*declaration.Group, error) {
	if err := g.problems.Err(); err != nil {
		return "", nil, err
	}
	dir := base(g.groups[0].Dir)
	_, declared, err := g.groupRefs(dir)
	if err != nil {
		return "", nil, err
	}
	var groups []*declaration.Group
	for _, group := range g.groups {
		if !declared[group.Dir] || len(declared) != len(g.groups) {
			return "", nil, fmt.Errorf("%s for all groups in a directory; use the pattern ./%s", reason, path.Join(dir, "apis/..."))
		}
		groups = append(groups, group.Group)
	}
	return dir, groups, nil
}

func (g *generator) generateOpenAPI() error {
	if err := g.loadAndCheck(); err != nil {
		return err
	}
	dir, groups, err := g.wholeBase("--openapi generates one file")
	if err != nil {
		return err
	}
	files, orphans, err := codegen.Served(*g.OpenAPI, dir, groups)
	maps.Copy(g.output.Files, files)
	g.output.Orphans = orphans
	return err
}

func (g *generator) generateAll() error {
	dir, groups, err := g.wholeBase("--all generates one clientset")
	if err != nil {
		return err
	}
	kubernetes, err := codegen.Load(*g.All, dir, groups, &g.problems)
	if err != nil {
		return err
	}
	// Loading has completed the declarations from the types and their CustomResourceDefinitions.
	for _, group := range g.groups {
		for i := range group.Resources {
			group.Resources[i].Resource, group.Resources[i].GeneratedValidation = group.Group.Resources[i], len(group.Spokes()) > 0
		}
		for _, r := range group.Group.Resources {
			handwritten.CheckStoreWithoutGeneratedCode(g.Tree, registryDir(group.Dir, r.Package()), group.Group, r, &g.problems)
		}
	}
	if err := g.check(hub.WithoutGenerated(kubernetes.Universe())); err != nil {
		return err
	}
	files, err := kubernetes.Run()
	if err != nil {
		return err
	}
	maps.Copy(g.output.Files, files)
	g.output.Orphans = slices.DeleteFunc(kubernetes.Existing(), func(file string) bool { return files[file] != nil })
	for i := range g.groups {
		g.addRegistrations(&g.groups[i])
	}
	return g.problems.Err()
}

func hasDefaults(text []byte) bool { return bytes.Contains(text, []byte("AddTypeDefaultingFunc")) }

// addRegistrations makes a group's Install function call the generated registration functions.
func (g *generator) addRegistrations(group *render.Group) {
	for _, version := range group.Versions {
		aliases := codegen.AliasPackage(group.Group, version.Name)
		if hasDefaults(g.output.Files[path.Join(aliases, codegen.DefaultsFile)]) {
			group.Registrations = append(group.Registrations, render.Registration{Package: g.Tree.ImportPath(aliases), Function: "RegisterDefaults", Alias: "generated" + version.Name})
		}
		for _, generated := range []struct {
			file, function string
			// handWritten is the marker, if any, that registers a hand-written function of the same name. Having both functions
			// is an error.
			handWritten marker.Marker
		}{
			{codegen.DefaultsFile, "RegisterDefaults", group.DefaultsMarker},
			{codegen.ValidationsFile, "RegisterValidations", group.ValidationsMarker},
			{codegen.ConversionFile, "RegisterConversions", marker.Marker{}},
		} {
			dir := path.Join(group.Dir, version.Name)
			text := g.output.Files[path.Join(dir, generated.file)]
			if !source.DeclaresFunc(text, generated.function) || (generated.file == codegen.DefaultsFile && !hasDefaults(text)) {
				continue
			}
			if m := generated.handWritten; m.Key != "" {
				g.problems.Add(m.Pos, m.String(), "would replace the %s generated for %s; remove the marker, and move its rules to that package or to a strategy", m.Key, dir)
			}
			group.Registrations = append(group.Registrations, render.Registration{Package: group.VersionPackage(version.Name), Function: generated.function})
			if generated.file == codegen.ValidationsFile {
				for i := range group.Resources {
					group.Resources[i].Declarative, group.Resources[i].GeneratedValidation = true, true
				}
			}
		}
	}
}
