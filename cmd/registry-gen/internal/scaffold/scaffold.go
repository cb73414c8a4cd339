// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package scaffold renders the hand-written files of a new API server module.
package scaffold

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"text/template"

	"golang.org/x/mod/modfile"
)

const pinnaceModule = "github.com/pinnace-io/pinnace"

//go:embed templates
var templates embed.FS

// Files returns the module's files by path. Call Complete first.
func (p *Project) Files() (map[string][]byte, error) {
	files, err := p.moduleFiles()
	if err != nil {
		return nil, fmt.Errorf("--pinnace must be the directory of a Pinnace checkout: %w", err)
	}
	parsed, err := template.ParseFS(templates, "templates/*")
	if err != nil {
		return nil, err
	}
	apis := path.Join("pkg/apis", p.Package())
	for file, name := range map[string]string{
		".dockerignore":                        "ignore",
		".gitignore":                           "ignore",
		"Dockerfile":                           "Dockerfile",
		"README.md":                            "README.md",
		"main.go":                              "main.go",
		"main_test.go":                         "main_test.go",
		"sample.yaml":                          "sample.yaml",
		"deploy/kustomization.yaml":            "kustomization.yaml",
		"deploy/priority-levels.yaml":          "priority-levels.yaml",
		"deploy/rbac.yaml":                     "rbac.yaml",
		"deploy/server.yaml":                   "server.yaml",
		path.Join(apis, "doc.go"):              "doc.go",
		path.Join(apis, "resources.go"):        "resources.go",
		path.Join(apis, p.Version, "types.go"): "types.go",
	} {
		var text bytes.Buffer
		if err := parsed.ExecuteTemplate(&text, name+".tmpl", p); err != nil {
			return nil, err
		}
		files[file] = text.Bytes()
	}
	return files, nil
}

// moduleFiles derives go.mod and go.sum from Pinnace's own files. "go mod tidy" cannot create them, because it fails until the
// generators have run.
func (p *Project) moduleFiles() (map[string][]byte, error) {
	name := filepath.Join(p.Pinnace, "go.mod")
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	pinnace, err := modfile.Parse(name, text, nil)
	if err != nil {
		return nil, err
	}
	if modfile.ModulePath(text) != pinnaceModule || pinnace.Go == nil {
		return nil, fmt.Errorf("%s does not define the module %s", name, pinnaceModule)
	}
	sums, err := os.ReadFile(filepath.Join(p.Pinnace, "go.sum"))
	if err != nil {
		return nil, err
	}
	mod := &modfile.File{}
	err = errors.Join(mod.AddModuleStmt(p.Module), mod.AddGoStmt(pinnace.Go.Version), mod.AddRequire(pinnaceModule, "v0.0.0"))
	for _, required := range pinnace.Require {
		mod.AddNewRequire(required.Mod.Path, required.Mod.Version, true)
	}
	err = errors.Join(err,
		mod.AddReplace(pinnaceModule, "", p.Pinnace, ""),
		mod.AddTool(pinnaceModule+"/cmd/registry-gen"),
		mod.AddTool("k8s.io/code-generator/cmd/validation-gen"),
	)
	return map[string][]byte{"go.mod": modfile.Format(mod.Syntax), "go.sum": sums}, err
}
