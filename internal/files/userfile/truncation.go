// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"bytes"
	"errors"
	"regexp"
	"strings"

	"sigs.k8s.io/yaml"
)

// ErrTruncated means that a reloaded YAML file may have lost its end. What is left is often valid, but lacks entries
// and limits.
var ErrTruncated = errors.New(`the file looks cut short; if you removed its end on purpose, ` +
	`add "..." as its last line, or restart the server`)

// endMarker matches YAML's document end marker, if only comments follow it.
var endMarker = regexp.MustCompile(`\n\.\.\.(\s+(#.*)?)*$`)

// HasEndMarker reports whether a YAML file ends with the line "...", which shows that it is complete.
func HasEndMarker(content []byte) bool {
	text, _ := Text(content) // the file's parser reports the error
	return endMarker.MatchString(text)
}

// CheckTruncation returns ErrTruncated if a YAML file is only the beginning of its previous content, and lacks more
// than comments.
func CheckTruncation(previous, content []byte) error {
	before, _ := Text(previous)
	after, err := Text(content)
	isPrefix := before != "" && strings.HasPrefix(before, strings.TrimRight(after, " \t\n"))
	if err != nil || !isPrefix || HasEndMarker(content) {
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
