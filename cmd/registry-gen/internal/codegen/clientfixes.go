// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"go/build"
	"go/token"
	"io"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/gengo/v2/namer"
	"k8s.io/gengo/v2/types"
)

// This file handles the names and types for which the upstream client generators write code that does not compile.

// withSafeParameters is for the generators that name a parameter after the kind.
func withSafeParameters(namers namer.NameSystems) namer.NameSystems {
	namers["private"] = parameterNamer{namers["private"]}
	return namers
}

type parameterNamer struct{ namer.Namer }

// Name keeps the capital letter of a name that is taken. File names are made from it in lowercase, so they do not change.
func (n parameterNamer) Name(t *types.Type) string {
	name := n.Namer.Name(t)
	if token.IsKeyword(name) || slices.Contains([]string{"b", "ctx", "err", "fieldManager", "internal", "opts", "result", "subresource"}, name) {
		return t.Name.Name
	}
	return name
}

var resourceCall = regexp.MustCompile(`(\(indexer, \w+)\.Resource(\("\w+"\))`)

// correctListers replaces the calls of the function Resource if a kind has taken that name.
func (g *Generator) correctListers(listers string) {
	if !slices.ContainsFunc(g.kinds, func(k *kind) bool { return k.Kind == "Resource" }) {
		return
	}
	for file, text := range g.files {
		if strings.HasPrefix(g.Tree.ImportPath(file), listers+"/") {
			g.files[file] = resourceCall.ReplaceAll(text, []byte("${1}.SchemeGroupVersion.WithResource${2}.GroupResource()"))
		}
	}
}

// renameConstrainedFiles is for kinds such as Test and Windows. Go would leave fake_test.go and fake_windows.go out of a build.
func (g *Generator) renameConstrainedFiles(clientset string) {
	for _, file := range slices.Collect(maps.Keys(g.files)) {
		if strings.HasPrefix(g.Tree.ImportPath(file), clientset+"/") && isConstrained(path.Base(file)) {
			g.files[strings.TrimSuffix(file, ".go")+"_client.go"] = g.files[file]
			delete(g.files, file)
		}
	}
}

// isConstrained reports whether a file's name limits it to tests or to one platform.
func isConstrained(name string) bool {
	noPlatform := build.Context{OpenFile: func(string) (io.ReadCloser, error) { return io.NopCloser(strings.NewReader("package p")), nil }}
	matches, _ := noPlatform.MatchFile("", name) // fails only if the file cannot be read
	return !matches || strings.HasSuffix(name, "_test.go")
}

// pointerAppender matches a method of an apply configuration that takes pointers, and captures the type that they point to.
var pointerAppender = regexp.MustCompile(`(?s)\(values \.\.\.\*([^*)]+)\) .*?\*values\[i\]\)`)

// correctPointerSlices makes the methods for fields such as []*string append the pointers. applyconfiguration-gen dereferences
// them, which is right only for other apply configurations.
func correctPointerSlices(code string) string {
	return pointerAppender.ReplaceAllStringFunc(code, func(method string) string {
		if strings.HasSuffix(pointerAppender.FindStringSubmatch(method)[1], "ApplyConfiguration") {
			return method
		}
		return strings.Replace(method, "*values[i]", "values[i]", 1)
	})
}
