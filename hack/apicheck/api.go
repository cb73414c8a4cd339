// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"compress/gzip"
	"errors"
	"go/token"
	"go/types"
	"os"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/gcexportdata"
	"golang.org/x/tools/go/packages"
)

// loadPublicPackages returns the packages under dir that other modules can import.
func loadPublicPackages(dir string) ([]*packages.Package, error) {
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.LoadTypes | packages.NeedModule}, "./...")
	if err != nil {
		return nil, err
	}
	var public []*packages.Package
	var errs []error
	for _, pkg := range loaded {
		for _, err := range pkg.Errors {
			errs = append(errs, err)
		}
		if pkg.Name != "main" && !strings.Contains(pkg.PkgPath+"/", "/internal/") {
			public = append(public, pkg)
		}
	}
	if len(public) == 0 {
		errs = append(errs, errors.New("no public packages in "+dir))
	}
	return public, errors.Join(errs...)
}

func typesOf(loaded []*packages.Package) []*types.Package {
	var pkgs []*types.Package
	for _, pkg := range loaded {
		pkgs = append(pkgs, pkg.Types)
	}
	return pkgs
}

func incompatibleChanges(released, current []*types.Package) []string {
	var messages []string
	for _, change := range apidiff.ModuleChanges(&apidiff.Module{Packages: released}, &apidiff.Module{Packages: current}).Changes {
		if !change.Compatible && !onlyMovesInternalTypes(change.Message) {
			messages = append(messages, change.Message)
		}
	}
	slices.Sort(messages)
	return messages
}

var internalFolders = regexp.MustCompile(`/internal/(\w+/)*`)

// onlyMovesInternalTypes reports whether two signatures differ only in the folder of an internal package. Other modules
// cannot import that package, so their code does not depend on its path.
func onlyMovesInternalTypes(message string) bool {
	_, change, _ := strings.Cut(message, ": changed from ")
	before, after, _ := strings.Cut(change, " to ")
	return before != after && internalFolders.ReplaceAllString(before, "/internal/") == internalFolders.ReplaceAllString(after, "/internal/")
}

func writeBaseline(path string, pkgs []*types.Package) error {
	var data bytes.Buffer
	compressor := gzip.NewWriter(&data)
	// Pass a nil file set to omit source positions, which would contain paths from this machine.
	if err := errors.Join(gcexportdata.WriteBundle(compressor, nil, pkgs), compressor.Close()); err != nil {
		return err
	}
	return os.WriteFile(path, data.Bytes(), 0o644)
}

func readBaseline(path string) ([]*types.Package, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	bundle, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return gcexportdata.ReadBundle(bundle, token.NewFileSet(), map[string]*types.Package{})
}
