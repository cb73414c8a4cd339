// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package hub

import (
	"fmt"
	"strings"

	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
)

// Column is a printer column with its fields resolved.
type Column struct {
	declaration.PrintColumn
	// Field is the field to show. If the field is inside a list item, ListField and KeyField are also set.
	Field, ListField, KeyField *Access
	// Type is the column's OpenAPI type.
	Type string
	// Format is a fmt format string that wraps the Go expression for the field in the code that converts it to a table cell.
	Format      string
	Description string
}

func resolveColumn(object *types.Type, declared declaration.PrintColumn) (c Column, err error) {
	c.PrintColumn = declared
	if c.List != nil {
		if c.ListField, err = access(object, c.List); err != nil {
			return c, err
		}
		list := underlying(c.ListField.Type)
		if list.Kind != types.Slice || list.Elem.Kind != types.Struct {
			return c, fmt.Errorf("%s is not a list of structs", strings.Join(c.List, "."))
		}
		object = list.Elem
		if c.KeyField, err = access(object, []string{c.Key}); err != nil {
			return c, err
		}
		if !c.KeyField.IsString() || c.KeyField.Pointer() {
			return c, fmt.Errorf("the key %s must be a string", c.Key)
		}
	}
	if c.Field, err = access(object, c.Path); err != nil {
		return c, err
	}
	if c.Type, c.Format = cellType(underlying(c.Field.Type)); c.Type == "" {
		return c, fmt.Errorf("a column cannot show %s, of type %s; use +pinnace:columns to compute the cells", strings.Join(c.Path, "."), c.Field.Type.Name.Name)
	}
	c.Description = firstParagraph(c.Field.comments)
	return c, nil
}

func cellType(t *types.Type) (openAPIType, format string) {
	switch t.Name.String() {
	case "string":
		return "string", "string(%s)"
	case "[]string":
		return "string", `strings.Join(%s, ",")`
	case "bool":
		return "boolean", "bool(%s)"
	case "float32", "float64":
		return "number", "float64(%s)"
	case metaPackage + ".Time", metaPackage + ".MicroTime":
		return "date", "metav1.Time(%s)"
	case metaPackage + ".Duration", "k8s.io/apimachinery/pkg/api/resource.Quantity", "k8s.io/apimachinery/pkg/util/intstr.IntOrString":
		return "string", "%s"
	}
	switch {
	case isInteger(t.Name.String()):
		return "integer", "int64(%s)"
	case t.Kind == types.Slice, t.Kind == types.Array, t.Kind == types.Map:
		return "string", "table.JSON(%s)"
	}
	return "", ""
}

func firstParagraph(comments []string) string {
	var text []string
	for _, line := range comments {
		if line = strings.TrimSpace(line); line == "" || line == "---" {
			break
		}
		if !strings.HasPrefix(line, "+") {
			text = append(text, line)
		}
	}
	return strings.Join(text, " ")
}
