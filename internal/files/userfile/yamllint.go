// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

const (
	nullTag  = "!!null"
	mergeTag = "!!merge"
)

var (
	// anyTag matches a YAML tag in the source text. The parsed node cannot be used, because it omits the "!" of "! expression".
	anyTag      = regexp.MustCompile(`^(&\S+\s+)?!`)
	standardTag = regexp.MustCompile(`^!!(str|int|float|bool|null|binary|timestamp|map|seq|merge)$`)
	octalNumber = regexp.MustCompile(`^[-+]?0+[1-7][0-7]+$`)
	curlyQuoted = regexp.MustCompile(`^[“”„‘’][^“”„‘’]*[“”‘’]$`)
	// openLiteral matches a value, such as a CEL expression, that ends inside an unclosed string literal.
	openLiteral = regexp.MustCompile(`^(?:[^'"]|'[^']*'|"[^"]*")*[\s(\[=,](['"])[^'"]*$`)
	hashWord    = regexp.MustCompile(`^ #[^\s#]+$`)
)

// yamlLinter finds valid YAML that is likely to be parsed differently than its author intended. Its errors never quote a value,
// because values can be secrets.
type yamlLinter struct {
	lines   [][]rune
	aliased map[*yaml.Node]bool
	errs    []error
}

func lintYAML(document *yaml.Node, text string) []error {
	l := &yamlLinter{aliased: map[*yaml.Node]bool{}}
	for _, line := range parserLines(text) {
		l.lines = append(l.lines, []rune(line))
	}
	walk(document, func(node *yaml.Node) { l.aliased[node.Alias] = true })
	walk(document, l.check)
	return l.errs
}

func walk(parent *yaml.Node, visit func(*yaml.Node)) {
	for _, node := range parent.Content {
		visit(node)
		walk(node, visit)
	}
}

func (l *yamlLinter) report(line int, problem string) {
	l.errs = append(l.errs, fmt.Errorf("line %d: %s", line, problem))
}

// source returns up to 256 characters of source text, from the given position to the end of the line.
func (l *yamlLinter) source(line, column int) string {
	if line > len(l.lines) || column > len(l.lines[line-1]) {
		return ""
	}
	rest := l.lines[line-1][column-1:]
	return string(rest[:min(len(rest), 256)]) // JSON can be one long line
}

func (l *yamlLinter) check(node *yaml.Node) {
	tagged := node.Style&yaml.TaggedStyle != 0
	// Do not search the source text of a block mapping for a tag. The mapping has the same position as its first key, so any tag
	// found there belongs to that key.
	blockMapping := node.Kind == yaml.MappingNode && node.Style&yaml.FlowStyle == 0
	switch {
	case tagged && !standardTag.MatchString(node.Tag), !tagged && !blockMapping && anyTag.MatchString(l.source(node.Line, node.Column)):
		l.report(node.Line, `YAML reads a value that starts with "!" as a tag; quote it`)
	case node.Kind == yaml.MappingNode:
		l.checkKeys(node)
	case node.Kind == yaml.SequenceNode:
		l.checkItems(node)
	case isUnquoted(node):
		l.checkUnquoted(node)
	}
}

func isUnquoted(node *yaml.Node) bool { return node.Kind == yaml.ScalarNode && node.Style == 0 }

func (l *yamlLinter) checkUnquoted(node *yaml.Node) {
	switch literal := openLiteral.FindStringSubmatch(node.Value); {
	case node.Anchor != "" && node.Value == "" && !l.aliased[node]:
		l.report(node.Line, `YAML reads a value that starts with "&" as an anchor; quote it`)
	case literal != nil && strings.Contains(node.LineComment, literal[1]):
		l.report(node.Line, `YAML reads " #" inside this value as the start of a comment; quote it`)
	case strings.HasPrefix(node.Value, "// "):
		l.report(node.Line, `YAML reads "//" as text; start a comment with "#", or quote it`)
	case octalNumber.MatchString(node.Value):
		l.report(node.Line, "YAML reads a number with a leading zero as octal; remove the zero, or quote it")
	case curlyQuoted.MatchString(node.Value):
		l.report(node.Line, `YAML reads typographic quotes as part of the value; quote it with " or '`)
	case strings.Trim(node.Value, "\u00a0\u200b") != node.Value:
		l.report(node.Line, "YAML reads a no-break or zero-width space as part of the value; remove the space, or quote it")
	}
}

func (l *yamlLinter) checkItems(list *yaml.Node) {
	for _, item := range list.Content {
		switch {
		case !isUnquoted(item):
		case item.Tag == nullTag && item.Value != "":
			l.report(item.Line, "YAML reads this list item as null; remove it, or quote it")
		case item.Tag == nullTag && hashWord.MatchString(l.source(item.Line, item.Column)):
			l.report(item.Line, `YAML reads a list item that starts with "#" as a comment; remove it, or quote it`)
		case strings.HasPrefix(item.Value, strings.TrimSpace(l.source(item.Line, item.Column))+" - "):
			l.report(item.Line+1, "YAML joins this line to the previous list item; align the dashes, or quote it")
		}
	}
}

func (l *yamlLinter) checkKeys(mapping *yaml.Node) {
	seen := map[string]*yaml.Node{}
	for i := 0; i < len(mapping.Content); i += 2 {
		key, value := mapping.Content[i], mapping.Content[i+1]
		switch previous := seen[key.Value]; {
		case key.Tag == mergeTag:
			// Report a key that precedes a "<<" merge key and also occurs in the merged mapping. Contrary to the YAML
			// specification, the Kubernetes decoder would let the merged value override it.
			for _, name := range mergedKeys(value, map[*yaml.Node]bool{}) {
				if seen[name] != nil {
					l.report(key.Line, fmt.Sprintf(`"<<" overrides key %q; move "<<" to the top of the mapping`, name))
				}
			}
		case key.Kind != yaml.ScalarNode:
		case previous != nil && !equalNodes(previous, value):
			l.report(key.Line, fmt.Sprintf("key %q already set in map", key.Value))
		default:
			seen[key.Value] = value
		}
	}
}

// mergedKeys returns the keys that a "<<" merge adds to a mapping. The visited set guards against alias cycles.
func mergedKeys(node *yaml.Node, visited map[*yaml.Node]bool) []string {
	if node == nil || visited[node] {
		return nil
	}
	visited[node] = true
	keys := mergedKeys(node.Alias, visited)
	for i, child := range node.Content {
		switch {
		case node.Kind == yaml.SequenceNode, i%2 == 1 && node.Content[i-1].Tag == mergeTag:
			keys = append(keys, mergedKeys(child, visited)...)
		case i%2 == 0:
			keys = append(keys, child.Value)
		}
	}
	return keys
}

func equalNodes(a, b *yaml.Node) bool {
	return a.Tag == b.Tag && a.Value == b.Value && a.Alias == b.Alias && slices.EqualFunc(a.Content, b.Content, equalNodes)
}
