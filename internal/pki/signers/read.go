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

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// Read decodes a YAML or JSON file without applying defaults. The error lists each field that is unknown, duplicated, of the
// wrong type or a blank limit. Values are checked later by Validate, and CA files and CEL expressions by signing.New.
func Read(content []byte) (*Configuration, error) {
	document, source, syntaxErr := toJSON(content)
	if document == nil {
		return nil, syntaxErr
	}
	config := &Configuration{}
	unknownFields, err := json.UnmarshalStrict(document, config)
	if schemaErrs := checkSchema(document, reflect.TypeFor[Configuration](), nil); len(schemaErrs) > 0 {
		err = errors.Join(schemaErrs...)
	}
	if err := errors.Join(syntaxErr, errors.Join(unknownFields...), err, checkBlankFields(document), checkFoldedComments(config, source)); err != nil {
		return nil, err
	}
	return config, nil
}

// toJSON converts a file, and also returns its text. If possible, it returns a document despite a syntax error, so that all
// errors are reported at once.
func toJSON(content []byte) (document []byte, source string, _ error) {
	checked, syntaxErr := userfile.YAML(content)
	if syntaxErr == nil {
		content = checked
	}
	document, err := yaml.YAMLToJSON(content)
	switch {
	case err != nil && stdjson.Valid(content): // some JSON escape sequences are invalid in YAML
		document = content
	case err != nil && syntaxErr != nil:
		return nil, "", syntaxErr
	case err != nil:
		return nil, "", fmt.Errorf("invalid YAML: %w", err)
	}
	return document, string(content), syntaxErr
}

// celStringOrComment captures a CEL comment in group 1. It also matches string literals, so that the "//" in a quoted URL is not
// mistaken for a comment.
var celStringOrComment = regexp.MustCompile(`'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"|(//.*)`)

// checkFoldedComments rejects a multi-line CEL expression if YAML has joined its lines so that a "//" comment extends over the
// code that follows it.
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
	for _, signer := range config.PodSigners {
		expressions = append(expressions, signer.DNSNames)
		for _, rule := range signer.Rules {
			expressions = append(expressions, rule.Expression)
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
