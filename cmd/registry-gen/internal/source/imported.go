// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package source

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// Imported parses a package of another module, given its absolute directory. Its positions have absolute file names.
func (t *Tree) Imported(importPath, dir string) (*Package, error) {
	return t.parse(os.DirFS(filepath.Dir(dir)), filepath.Base(dir), importPath, filepath.Dir(dir))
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
