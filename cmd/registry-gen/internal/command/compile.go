// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// compilerError matches a message of the compiler, and captures its file.
var compilerError = regexp.MustCompile(`(?m)^(\S+\.go):\d+:\d+: .*$`)

// unimplemented matches the message for a type that lacks a method of an interface. It captures the type's package, if that is
// another one, the type and the method.
var unimplemented = regexp.MustCompile(`(?:(\w+)"?\.)?(\w+) does not implement .* \(.*method (\w+)`)

// checkCompiles fails if the compiler rejects a generated file. Other failures are only reported, because an author regenerates
// before adapting hand-written code, and before "go mod tidy". The author's next build reuses the compiled packages.
func checkCompiles(root string, files map[string][]byte, progress io.Writer) error {
	packages := map[string]bool{}
	for file := range files {
		packages["./"+path.Dir(file)] = true
	}
	fmt.Fprintln(progress, "registry-gen: compiling the generated code (several minutes the first time)")
	build := exec.Command("go", append([]string{"build"}, slices.Sorted(maps.Keys(packages))...)...)
	build.Dir = root
	out, err := build.CombinedOutput()
	if err == nil {
		return nil
	}
	// The go command prints "# PACKAGE" before the compiler's errors, but not before its own, as for a missing module.
	_, compiled, _ := strings.Cut("\n"+string(out), "\n# ")
	for _, match := range compilerError.FindAllStringSubmatch(compiled, -1) {
		if files[filepath.ToSlash(match[1])] == nil {
			continue
		}
		if method := unimplemented.FindStringSubmatch(match[0]); method != nil {
			if file := declaringFile(root, files, cmp.Or(method[1], path.Base(path.Dir(match[1]))), method[2], method[3]); file != "" {
				return fmt.Errorf("%s: %s needs the method %s, with the signature that the generated interface has:\n%s", file, method[2], method[3], out)
			}
		}
		return fmt.Errorf("the generated code does not compile; rename or change the kind or field that these errors mention:\n%s", out)
	}
	fmt.Fprintf(progress, "registry-gen: not all generated code was compiled, because of errors outside it:\n%s", out)
	return nil
}

// declaringFile returns the hand-written file of a package that declares a method, or else its type. It returns "" if there is none.
func declaringFile(root string, generated map[string][]byte, packageName, typeName, method string) string {
	var candidates []string
	for _, file := range slices.Sorted(maps.Keys(generated)) {
		if path.Base(path.Dir(file)) == packageName {
			found, _ := fs.Glob(os.DirFS(root), path.Dir(file)+"/*.go") // the directory's name has no pattern
			candidates = append(candidates, found...)
		}
	}
	for _, declaration := range []string{typeName + ") " + method + "(", "type " + typeName + " "} {
		for _, file := range candidates {
			text, err := os.ReadFile(filepath.Join(root, file))
			if err == nil && generated[file] == nil && strings.Contains(string(text), declaration) {
				return file
			}
		}
	}
	return ""
}
