// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package hub

import (
	"fmt"

	"k8s.io/gengo/v2/types"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
)

// selectorFormat returns the Field.Format of a type. As for a CustomResourceDefinition, a selector matches the value's JSON form.
func selectorFormat(path declaration.FieldPath, t *types.Type) (string, error) {
	switch name := underlying(t).Name.String(); {
	case t == types.String:
		return "%s", nil
	case name == "string":
		return "string(%s)", nil
	case hasCustomJSON(t) && underlying(t).Kind == types.Builtin:
		return "", fmt.Errorf("%[1]s has type %[2]s, which has its own JSON encoding; compute the value with %[1]s=FUNCTION()", path, t.Name.Name)
	case name == "bool":
		return "strconv.FormatBool(bool(%s))", nil
	case name == "uint" || name == "uint64":
		return "strconv.FormatUint(uint64(%s), 10)", nil
	case isInteger(name):
		return "strconv.FormatInt(int64(%s), 10)", nil
	}
	return "", fmt.Errorf("%s has type %s; selectable fields must be strings, booleans or integers", path, t.Name.Name)
}

func hasCustomJSON(t *types.Type) bool {
	return t.Methods["MarshalJSON"] != nil || t.Methods["MarshalText"] != nil
}

func isInteger(name string) bool {
	switch name {
	case "int", "int8", "int16", "int32", "int64", "uint", "uint8", "byte", "uint16", "uint32", "uint64":
		return true
	}
	return false
}
