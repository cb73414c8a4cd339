// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Modcheck checks that go.mod works for "go install" and for importers, and matches the pinned k8s.io/kubernetes:
//
//   - It has no exclude or replace directive.
//   - It requires every Kubernetes staging module at the matching version (see hack/staging).
//   - No dependency is older than the version that k8s.io/kubernetes requires.
//
// Usage:
//
//	modcheck         list problems, and exit with status 1 if there are any
//	modcheck --fix   edit go.mod instead; run "go mod tidy" afterwards
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
)

func main() {
	fix := flag.Bool("fix", false, "edit go.mod")
	flag.Parse()
	problems, err := run(*fix, os.Stdout)
	if err != nil {
		fmt.Fprintln(os.Stderr, "modcheck:", err)
	}
	if err != nil || problems > 0 {
		os.Exit(1)
	}
}

// run prints the problems in go.mod and returns the number of unfixed ones. If the fix argument is true, it fixes as many as it
// can.
func run(fix bool, out io.Writer) (int, error) {
	modules, err := listModules()
	if err != nil {
		return 0, err
	}
	kubernetes, ok := modules[kubernetesModule]
	if !ok || kubernetes.GoMod == "" {
		return 0, fmt.Errorf("%s is not in go.mod or has not been downloaded", kubernetesModule)
	}
	ours, err := os.ReadFile("go.mod")
	if err != nil {
		return 0, err
	}
	upstream, err := os.ReadFile(kubernetes.GoMod)
	if err != nil {
		return 0, err
	}
	problems, err := check(ours, upstream, modules)
	if err != nil {
		return 0, err
	}

	var edits []string
	for _, p := range problems {
		fmt.Fprintln(out, "go.mod: "+p.text)
		if p.edit != "" {
			edits = append(edits, p.edit)
		}
	}
	if !fix || len(edits) == 0 {
		return len(problems), nil
	}
	if output, err := exec.Command("go", append([]string{"mod", "edit"}, edits...)...).CombinedOutput(); err != nil {
		return 0, fmt.Errorf("editing go.mod: %w\n%s", err, output)
	}
	return len(problems) - len(edits), nil
}

func listModules() (map[string]module, error) {
	// Without -e, "go list" would fail if a staging module is still at v0.0.0, and modcheck could not report that module.
	cmd := exec.Command("go", "list", "-m", "-e", "-json", "all")
	var problems strings.Builder
	cmd.Stderr = &problems
	output, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("listing modules: %w\n%s", err, problems.String())
	}
	modules := map[string]module{}
	for decoder := json.NewDecoder(bytes.NewReader(output)); ; {
		var m module
		err := decoder.Decode(&m)
		if errors.Is(err, io.EOF) {
			return modules, nil
		}
		if err != nil {
			return nil, fmt.Errorf("decoding the module list: %w", err)
		}
		modules[m.Path] = m
	}
}
