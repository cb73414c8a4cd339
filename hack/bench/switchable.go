// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// optimization is a bypass of k8s.io/apiserver, and the change to the source that turns it off. The product has no switch for
// it, so that users have one configuration to rely on.
type optimization struct {
	name string
	// statement occurs once in file. Without the optimization, the server runs replacement instead.
	file, statement, replacement string
}

// program returns the path under which the switchable server runs without the optimization.
func (o optimization) program(dir string) string {
	return filepath.Join(dir, "without-"+strings.ReplaceAll(strings.ToLower(o.name), " ", "-"))
}

var packageClause = regexp.MustCompile(`(?m)^package \w+$`)

// switchableSources returns the contents of the files in which the name of the program turns an optimization off.
func switchableSources(root, dir string, optimizations []optimization) (map[string]string, error) {
	sources := map[string]string{}
	for _, o := range optimizations {
		if _, read := sources[o.file]; !read {
			content, err := os.ReadFile(filepath.Join(root, o.file))
			if err != nil {
				return nil, err
			}
			sources[o.file] = packageClause.ReplaceAllString(string(content), `$0; import benchos "os"`)
		}
		if n := strings.Count(sources[o.file], o.statement); n != 1 {
			return nil, fmt.Errorf("%s: %s has %d copies of %q, not 1", o.name, o.file, n, o.statement)
		}
		choice := fmt.Sprintf("if benchos.Args[0] == %q { %s } else { %s }", o.program(dir), o.replacement, o.statement)
		sources[o.file] = strings.Replace(sources[o.file], o.statement, choice, 1)
	}
	return sources, nil
}

// buildSwitchable builds a server in dir, and returns its path. It links each optimization's program to the server, so that both
// sides of a comparison run the same machine code.
func buildSwitchable(ctx context.Context, dir string, optimizations []optimization) (string, error) {
	sources, err := switchableSources(".", dir, optimizations)
	if err != nil {
		return "", err
	}
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	for file, source := range sources {
		// Without the suffix, tools that walk the repository would take dir for a Go package.
		overlay.Replace[file] = filepath.Join(dir, strings.ReplaceAll(file, "/", "-")+".txt")
		if err := os.WriteFile(overlay.Replace[file], []byte(source), 0o644); err != nil {
			return "", err
		}
	}
	encoded, err := json.Marshal(overlay)
	if err != nil {
		return "", err
	}
	overlayFile := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(overlayFile, encoded, 0o644); err != nil {
		return "", err
	}
	server := filepath.Join(dir, "pinnace")
	build := exec.CommandContext(ctx, "go", "build", "-ldflags=-s -w", "-overlay="+overlayFile, "-o", server, "./cmd/pinnace")
	if output, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("building the server: %w: %s", err, output)
	}
	for _, o := range optimizations {
		if err := os.Link(server, o.program(dir)); err != nil {
			return "", err
		}
	}
	return server, nil
}
