// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"bytes"
	"errors"
	"regexp"
	"slices"
	"strings"

	yamlnode "go.yaml.in/yaml/v3"
	"sigs.k8s.io/yaml"
)

// ErrTruncated means that a reloaded YAML file may have lost its end. What is left is often valid, but lacks entries
// and limits.
var ErrTruncated = errors.New(`the file looks cut short; if you removed its end on purpose, ` +
	`add "..." as its last line, or restart the server`)

// endMarker matches YAML's document end marker, if only comments follow it.
var endMarker = regexp.MustCompile(`\n\.\.\.(\s+(#.*)?)*$`)

// hasEndMarker reports whether a YAML file ends with the line "...", which shows that it is complete.
func hasEndMarker(content []byte) bool {
	text, _ := Text(content) // the file's parser reports the error
	return endMarker.MatchString(text)
}

// CheckTruncation returns ErrTruncated if a YAML file is only the beginning of its previous content, and lacks more
// than comments.
func CheckTruncation(previous, content []byte) error {
	before, _ := Text(previous)
	after, err := Text(content)
	isPrefix := before != "" && strings.HasPrefix(before, strings.TrimRight(after, " \t\n"))
	if err != nil || !isPrefix || hasEndMarker(content) {
		return nil
	}
	// Comparing the results is enough, because the previous content was valid.
	was, _ := yaml.YAMLToJSON([]byte(before))
	is, _ := yaml.YAMLToJSON([]byte(after))
	if bytes.Equal(was, is) {
		return nil
	}
	return ErrTruncated
}

// OpenEnd reports whether a YAML mapping may be the beginning of its previous content, or of an edited version of that.
// If it ends inside a list that no bracket closes, OpenEnd also returns the top-level key of that list.
func OpenEnd(previous, content []byte) (list string, mayBeCut bool) {
	before, _ := Text(previous)
	after, _ := Text(content) // the file's parser reports the error
	endsAsBefore := lastLine(before) == lastLine(after) && !strings.HasPrefix(before, strings.TrimRight(after, " \t\n"))
	documents, _, _ := parseDocuments(after)
	if before == "" || endsAsBefore || hasEndMarker(content) || len(documents) == 0 {
		return "", false
	}
	root := documents[0].Content[0]
	if root.Kind != yamlnode.MappingNode || root.Style&yamlnode.FlowStyle != 0 {
		return "", false
	}
	key, value := root.Content[len(root.Content)-2], root.Content[len(root.Content)-1]
	if value.Kind != yamlnode.SequenceNode || value.Style&yamlnode.FlowStyle != 0 {
		return "", true
	}
	return key.Value, true
}

// lastLine ignores comments, empty lines and document markers.
func lastLine(text string) string {
	for _, line := range slices.Backward(strings.Split(text, "\n")) {
		if line = strings.TrimSpace(line); strings.Trim(line, ".-") != "" && line[0] != '#' {
			return line
		}
	}
	return ""
}
