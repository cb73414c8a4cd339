// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"encoding/json"
	"fmt"
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
)

var (
	k8sTag = regexp.MustCompile(`^\s*\+(k8s:[\w-]+)`)
	// otherTag matches the +k8s: tags that are not validation rules.
	otherTag = regexp.MustCompile(`-|^k8s:(validation|supportsSubresource|isSubresource|deprecated)$`)
)

func validationTag(line string) string {
	if match := k8sTag.FindStringSubmatch(line); match != nil && !otherTag.MatchString(match[1]) {
		return match[1]
	}
	return ""
}

func hasValidationTag(comments []string) bool {
	return slices.ContainsFunc(comments, func(line string) bool { return validationTag(line) != "" })
}

// validationTags returns the names of the tags that validation-gen knows.
func (g *Generator) validationTags() ([]string, error) {
	g.report("building validation-gen")
	out, err := g.goCommand("run", validationGen, "--docs")
	if err != nil {
		return nil, fmt.Errorf("building validation-gen (go.mod should have \"tool %s\"): %w", validationGen, err)
	}
	var docs []struct{ Tag string }
	if err := json.Unmarshal(out, &docs); err != nil {
		return nil, fmt.Errorf("reading the tags of validation-gen: %w", err)
	}
	var known []string
	for _, doc := range docs {
		known = append(known, doc.Tag)
	}
	return known, nil
}

// checkValidationTags reports the rules that validation-gen would silently ignore.
func (g *Generator) checkValidationTags(known []string) error {
	var problems problem.List
	for _, importPath := range g.localPackages() {
		pkg := g.local[importPath]
		for _, file := range pkg.Files {
			for _, group := range file.Comments {
				for _, line := range group.List {
					checkValidationTag(pkg.Position(line.Pos()), strings.TrimLeft(line.Text, "/ "), known, &problems)
				}
			}
		}
	}
	return problems.Err()
}

func checkValidationTag(pos token.Position, line string, known []string, problems *problem.List) {
	tag := validationTag(line)
	if tag == "" || slices.Contains(known, tag) {
		return
	}
	hint := `"go tool validation-gen --docs" lists the supported ones`
	if nearest := marker.Nearest(tag, known); nearest != "" {
		hint = "did you mean +" + nearest + "?"
	}
	problems.Add(pos, line, "unknown validation tag; %s", hint)
}
