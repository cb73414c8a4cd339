// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

const (
	// openList is the file whose package comment links to each package that may gain exported names.
	openList = "pkg/doc.go"
	// frozenNote must be in the comment of every other package that exports a name.
	frozenNote = "This package is frozen: its exported names keep working, but it gets no new ones."

	exceptionsHeader = "# Names that frozen packages have gained since the last release. Written by apicheck --accept.\n"
)

// surface is the importable packages of a module.
type surface struct {
	module   string
	packages []*packages.Package
	// open has the import paths that openList links to.
	open map[string]bool
}

func newSurface(dir string, public []*packages.Package) (surface, error) {
	s := surface{module: public[0].Module.Path, packages: public, open: map[string]bool{}}
	list, err := packageComment(filepath.Join(dir, openList))
	if err != nil {
		return surface{}, err
	}
	link := regexp.MustCompile(`\[(` + regexp.QuoteMeta(s.module) + `/[\w/]+)(\.\w+)*\]`)
	for _, match := range link.FindAllStringSubmatch(list, -1) {
		path := match[1]
		if !slices.ContainsFunc(public, func(pkg *packages.Package) bool { return pkg.PkgPath == path }) {
			return surface{}, fmt.Errorf("%s links to %s, which is not an importable package", openList, path)
		}
		s.open[path] = true
	}
	return s, nil
}

// packageComment returns the package comments of the files on one line.
func packageComment(files ...string) (string, error) {
	var words []string
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			return "", err
		}
		words = append(words, strings.Fields(file.Doc.Text())...)
	}
	return strings.Join(words, " "), nil
}

func (s surface) dir(pkg *packages.Package) string {
	return strings.TrimPrefix(pkg.PkgPath, s.module+"/")
}

// additions returns the exported names that are not released and not in an open package, as "dir.Name".
func (s surface) additions(released []*types.Package) []string {
	known := map[string][]string{}
	for _, pkg := range released {
		known[pkg.Path()] = exportedNames(pkg, s.module)
	}
	var added []string
	for _, pkg := range s.packages {
		if s.open[pkg.PkgPath] {
			continue
		}
		for _, name := range exportedNames(pkg.Types, s.module) {
			if !slices.Contains(known[pkg.PkgPath], name) {
				added = append(added, s.dir(pkg)+"."+name)
			}
		}
	}
	slices.Sort(added)
	return added
}

// checkAdditions refuses the additions that the file of exceptions does not list.
func checkAdditions(added []string, exceptions string) error {
	text, err := os.ReadFile(exceptions)
	if err != nil {
		return err
	}
	accepted := strings.Split(string(text), "\n")
	refused := slices.DeleteFunc(slices.Clone(added), func(name string) bool { return slices.Contains(accepted, name) })
	if len(refused) == 0 {
		return nil
	}
	return fmt.Errorf("new exported names in frozen packages:\n  %s\n"+
		"Unexport them, or move them to a package under internal/. Only the packages that %s lists are open.\n"+
		"If neither is possible, add them to %s with \"make update-frozen\", and give the reason in the commit",
		strings.Join(refused, "\n  "), openList, exceptions)
}

func writeExceptions(path string, added []string) error {
	var text strings.Builder
	text.WriteString(exceptionsHeader)
	for _, name := range added {
		text.WriteString(name + "\n")
	}
	return os.WriteFile(path, []byte(text.String()), 0o644)
}

// checkComments requires frozenNote in the frozen packages that export a name, and refuses it in the open ones.
func (s surface) checkComments() error {
	var errs []error
	for _, pkg := range s.packages {
		comment, err := packageComment(pkg.GoFiles...)
		if err != nil {
			return err
		}
		noted := strings.Contains(comment, frozenNote)
		open := s.open[pkg.PkgPath]
		exports := slices.ContainsFunc(pkg.Types.Scope().Names(), token.IsExported)
		switch {
		case open && noted:
			errs = append(errs, fmt.Errorf("%s is listed in %s; remove %q from its comment", s.dir(pkg), openList, frozenNote))
		case !open && !noted && exports:
			errs = append(errs, fmt.Errorf("%s is not listed in %s; add %q to its comment", s.dir(pkg), openList, frozenNote))
		}
	}
	return errors.Join(errs...)
}
