// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"fmt"
	"io"
	"maps"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// compilerError matches a message of the compiler, and captures its file.
var compilerError = regexp.MustCompile(`(?m)^(\S+\.go):\d+:\d+: .*$`)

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
		if files[filepath.ToSlash(match[1])] != nil {
			return fmt.Errorf("the generated code does not compile. If these errors are about a method or function of yours, "+
				"give it the signature that they want. Otherwise, rename or change the kind or field that they mention:\n%s", out)
		}
	}
	fmt.Fprintf(progress, "registry-gen: not all generated code was compiled, because of errors outside it:\n%s", out)
	return nil
}
