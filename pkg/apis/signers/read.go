// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	stdjson "encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strings"

	"sigs.k8s.io/json"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/userfile"
)

// Read decodes a YAML or JSON file without applying defaults. The error lists each field that is unknown, duplicated, of the wrong type, or
// blank where that would lift a limit. Validate checks the values, and signing.New also the CA files and expressions.
func Read(content []byte) (*Configuration, error) {
	checked, syntaxErr := userfile.YAML(content)
	if syntaxErr == nil {
		content = checked
	}
	// Decoding continues after a syntax error where it can, to report all errors at once.
	document, err := yaml.YAMLToJSON(content)
	switch {
	case err != nil && stdjson.Valid(content): // YAML lacks some of JSON's escapes
		document = content
	case err != nil && syntaxErr != nil:
		return nil, syntaxErr
	case err != nil:
		return nil, fmt.Errorf("invalid YAML: %w", err)
	}
	config := &Configuration{}
	unknownFields, err := json.UnmarshalStrict(document, config)
	if schemaErrs := checkSchema(document, reflect.TypeFor[Configuration](), nil); len(schemaErrs) > 0 {
		err = errors.Join(schemaErrs...)
	}
	if err := errors.Join(syntaxErr, errors.Join(unknownFields...), err, checkFoldedComments(config, string(content))); err != nil {
		return nil, err
	}
	return config, nil
}

// celStringOrComment matches a CEL comment in group 1. It also matches strings, to skip the "//" of a URL.
var celStringOrComment = regexp.MustCompile(`'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"|(//.*)`)

// checkFoldedComments finds CEL comments that hide the rest of an expression because YAML joined its lines.
func checkFoldedComments(config *Configuration, source string) error {
	var expressions []string
	for _, signer := range config.Signers {
		for _, rule := range signer.Rules {
			expressions = append(expressions, rule.Expression)
		}
		for _, approval := range signer.Approval {
			expressions = append(expressions, approval.Expression)
		}
	}
	for _, expression := range expressions {
		for _, match := range celStringOrComment.FindAllStringSubmatch(expression, -1) {
			comment := strings.TrimSpace(match[1])
			if strings.Contains(source, comment) {
				continue
			}
			for i, line := range strings.Split(source, "\n") {
				if start := strings.LastIndex(line, "//"); start >= 0 && strings.Contains(comment, strings.TrimSpace(line[start:])+" ") {
					return fmt.Errorf(`line %d: YAML joins the next line to this CEL comment; write the expression as a "|" block`, i+1)
				}
			}
		}
	}
	return nil
}
