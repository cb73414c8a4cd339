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

	"go.yaml.in/yaml/v3"
	kubeyaml "sigs.k8s.io/yaml"
)

// lineBreak matches the line breaks of the YAML parser that remain in the result of Text.
var lineBreak = regexp.MustCompile(`[\n\x{85}\x{2028}\x{2029}]`)

// Manifest is one document of a file of Kubernetes objects.
type Manifest struct {
	// Line is the line on which the document starts.
	Line int
	JSON []byte
}

// Manifests splits a stream of YAML documents or JSON values, and converts each as kubectl does. Empty documents are omitted.
//
// A duplicate YAML key is an error, because it usually means that a "---" is missing. The other problems that the YAML function
// rejects are only warnings here, because generators write such text on purpose.
func Manifests(content []byte) ([]Manifest, Warnings, error) {
	text, err := Text(content)
	if err != nil {
		return nil, nil, err
	}
	if manifests, isJSON := splitJSON(text); isJSON {
		return manifests, nil, nil
	}
	documents, _, err := parseFile(text)
	if err != nil {
		return nil, nil, err
	}
	stream, keys := &yaml.Node{Content: documents}, &yamlLinter{}
	walk(stream, func(node *yaml.Node) {
		if node.Kind == yaml.MappingNode {
			keys.checkKeys(node)
		}
	})
	if len(keys.errs) > 0 {
		return nil, nil, errors.Join(keys.errs...)
	}
	var warnings Warnings
	for _, problem := range lintYAML(stream, text) {
		warnings = append(warnings, problem.Error())
	}

	lineStarts := []int{0}
	for _, match := range lineBreak.FindAllStringIndex(text, -1) {
		lineStarts = append(lineStarts, match[1])
	}
	var manifests []Manifest
	for i, document := range documents {
		end := len(text)
		if i+1 < len(documents) {
			end = lineStarts[documents[i+1].Line-1]
		}
		converted, err := kubeyaml.YAMLToJSON([]byte(text[lineStarts[document.Line-1]:end]))
		if err != nil {
			return nil, nil, fmt.Errorf("line %d: cannot convert the document to JSON: %w", document.Line, err)
		}
		manifests = append(manifests, Manifest{Line: document.Line, JSON: converted})
	}
	return manifests, warnings, nil
}

func splitJSON(text string) (manifests []Manifest, isJSON bool) {
	decoder := json.NewDecoder(strings.NewReader(text))
	for line, offset := 1, 0; ; {
		var value json.RawMessage
		if err := decoder.Decode(&value); err != nil {
			return manifests, errors.Is(err, io.EOF)
		}
		start := int(decoder.InputOffset()) - len(value)
		line, offset = line+strings.Count(text[offset:start], "\n"), start
		if !bytes.Equal(value, []byte("null")) {
			manifests = append(manifests, Manifest{Line: line, JSON: value})
		}
	}
}
