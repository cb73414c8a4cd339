// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package source

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
)

// Imported parses a package of another module, given its absolute directory. Its positions have absolute file names.
func (t *Tree) Imported(importPath, dir string) (*Package, error) {
	return t.parse(os.DirFS(filepath.Dir(dir)), filepath.Base(dir), importPath, filepath.Dir(dir), false)
}

// loadOwn parses a package of this module, including its generated files.
func (t *Tree) loadOwn(importPath string) (_ *Package, err error) {
	dir, own := t.Dir(importPath)
	if !own {
		return nil, ErrNoPackage
	}
	if t.complete[importPath] == nil {
		t.complete[importPath], err = t.parse(t.FS, dir, importPath, "", true)
	}
	return t.complete[importPath], err
}

// load is like loadOwn for a package of any module that the working directory's module requires.
func (t *Tree) load(importPath string) (*Package, error) {
	if pkg := t.complete[importPath]; pkg != nil {
		return pkg, nil
	}
	if pkg, err := t.loadOwn(importPath); !errors.Is(err, ErrNoPackage) {
		return pkg, err
	}
	var stderr strings.Builder
	list := exec.Command("go", "list", "-find", "-f={{.Dir}}", "--", importPath)
	list.Stderr = &stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("finding %s: %w: %s", importPath, err, strings.Join(strings.Fields(stderr.String()), " "))
	}
	parent, name := filepath.Split(strings.TrimSpace(string(out)))
	t.complete[importPath], err = t.parse(os.DirFS(parent), name, importPath, parent, true)
	return t.complete[importPath], err
}

// SiblingVersions returns the names of the directories next to the package that are named like API versions.
func (p *Package) SiblingVersions() []string {
	entries, _ := fs.ReadDir(p.files, path.Dir(p.Dir)) // an unreadable directory has no usable versions
	var versions []string
	for _, entry := range entries {
		if entry.IsDir() && IsVersion(entry.Name()) && entry.Name() != path.Base(p.Dir) {
			versions = append(versions, entry.Name())
		}
	}
	return versions
}

// Texts returns the content of each of the package's files by name, including generated files but not tests.
func (p *Package) Texts() map[string][]byte {
	entries, _ := fs.ReadDir(p.files, p.Dir) // the package was just read from this directory
	texts := map[string][]byte{}
	for _, entry := range entries {
		if name := entry.Name(); strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			texts[name], _ = fs.ReadFile(p.files, path.Join(p.Dir, name))
		}
	}
	return texts
}
