// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

var (
	// jsonOnlyEscape matches the JSON escapes that the YAML parser does not support. It also matches "\\", so that an escaped
	// backslash is not mistaken for the start of an escape.
	jsonOnlyEscape = regexp.MustCompile(`(?i)\\[\\/]|\\ud[89ab]..\\ud[c-f]..`)
	// codeFence matches the first Markdown code fence that cannot be part of a multi-line value: one that is not indented, or that
	// starts the file.
	codeFence = regexp.MustCompile("(?m)(?:\\A\\s*|^)(?:```|~~~)")
)

// YAML checks a YAML or JSON configuration file and returns it as UTF-8, ready for any decoder that reads the first
// document. Line numbers are preserved.
//
// Empty documents are allowed anywhere. A second document with content is an error, and so is syntax that silently
// changes a value, such as an unquoted "!expression" or a duplicate key. Several errors are joined with errors.Join.
func YAML(content []byte) ([]byte, error) {
	text, err := Text(content)
	if err != nil {
		return nil, err
	}
	isJSON := utf8.ValidString(text) && json.Valid([]byte(text)) // JSON decoders would replace invalid bytes
	if isJSON {
		text = jsonOnlyEscape.ReplaceAllStringFunc(text, unescapeJSON)
	}
	documents, skipped, err := parseFile(text)
	switch {
	case err != nil && isJSON: // some valid JSON is not valid YAML, such as a line break before a colon
		return []byte(text), nil
	case err != nil:
		return nil, err
	case len(documents) == 0:
		return []byte(text), nil
	}
	errs := lintYAML(documents[0], text)
	if len(documents) > 1 {
		errs = append(errs, fmt.Errorf("line %d: file has more than one YAML document; merge them or remove this one", documents[1].Line))
	}
	switch {
	case len(errs) > 0:
		return nil, errors.Join(errs...)
	case skipped:
		lines := parserLines(text)
		clear(lines[:documents[0].Line-1])
		return []byte(strings.Join(lines, "\n")), nil
	case text == strings.ReplaceAll(string(content), "\r\n", "\n"):
		// Return the original bytes, so that the configuration hash in the metrics matches the hash of the user's file.
		return content, nil
	}
	return []byte(text), nil
}

// RequiredYAML is like YAML, for a file that must have content. Decoders would report an empty one as a missing or unknown kind.
func RequiredYAML(content []byte) ([]byte, error) {
	content, err := YAML(content)
	if err != nil {
		return nil, err
	}
	if len(bytes.TrimSpace(content)) == 0 {
		return nil, errors.New("the file is empty")
	}
	if documents, _, err := parseDocuments(string(content)); err == nil && len(documents) == 0 {
		return nil, errors.New("the file is empty, except for comments or blank documents")
	}
	return content, nil
}

func unescapeJSON(escape string) string {
	var text string
	if escape == `\\` || json.Unmarshal([]byte(`"`+escape+`"`), &text) != nil {
		return escape
	}
	return text
}

// parseFile is like parseDocuments, with errors for the file's author.
func parseFile(text string) (documents []*yaml.Node, skipped bool, err error) {
	// The parser would name neither the line nor the remedy.
	for i, line := range strings.Split(text, "\n") {
		if !utf8.ValidString(line) {
			return nil, false, fmt.Errorf("line %d: found a character in another encoding, such as Windows-1252; save the file as UTF-8", i+1)
		}
	}
	documents, skipped, err = parseDocuments(text)
	// A fence need not be a syntax error: YAML can read it and the lines after it as one string.
	if err != nil || (len(documents) > 0 && documents[0].Content[0].Kind == yaml.ScalarNode) {
		if fence := codeFence.FindStringIndex(text); fence != nil {
			return nil, false, fmt.Errorf("line %d: invalid YAML: remove the Markdown code fence, and any text outside it", lineAt(text, fence[1]))
		}
	}
	if err != nil {
		return nil, false, fmt.Errorf("invalid YAML: %s; if a value has punctuation, quote it, and indent with spaces, not tabs",
			strings.TrimPrefix(err.Error(), "yaml: "))
	}
	return documents, skipped, nil
}

// parseDocuments returns the non-empty YAML documents in text. It also reports whether an empty document comes before them.
func parseDocuments(text string) (documents []*yaml.Node, skipped bool, err error) {
	decoder := yaml.NewDecoder(strings.NewReader(text))
	for {
		document := &yaml.Node{}
		switch err := decoder.Decode(document); {
		case errors.Is(err, io.EOF):
			return documents, skipped, nil
		case err != nil:
			return nil, false, err
		case document.Content[0].Tag != nullTag:
			documents = append(documents, document)
		case len(documents) == 0:
			skipped = true
		}
	}
}

// parserLines splits text into lines in the same way as the YAML parser, which also recognizes Unicode line breaks.
func parserLines(text string) []string {
	return strings.Split(strings.NewReplacer("\u0085", "\n", "\u2028", "\n", "\u2029", "\n").Replace(text), "\n")
}

// ReadYAML reads a file, and checks and converts its content with the YAML function.
func ReadYAML(path string) ([]byte, error) {
	content, err := Read(path)
	if err != nil {
		return nil, err
	}
	return YAML(content)
}

// ReadRequiredYAML is like ReadYAML, but uses the RequiredYAML function.
func ReadRequiredYAML(path string) ([]byte, error) {
	content, err := Read(path)
	if err != nil {
		return nil, err
	}
	return RequiredYAML(content)
}
