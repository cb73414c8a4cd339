// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	"cmp"
	"encoding/json"
	"errors"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

// checkSchema checks that a JSON value matches the Go type t. Unlike the JSON decoder, it reports every mismatch, each with its
// field path.
func checkSchema(value json.RawMessage, t reflect.Type, path *field.Path) []error {
	var errs []error
	if t.Kind() == reflect.Pointer && !t.Implements(reflect.TypeFor[json.Unmarshaler]()) {
		t = t.Elem()
	}
	switch t.Kind() {
	case reflect.Struct:
		var fields map[string]json.RawMessage
		if json.Unmarshal(value, &fields) != nil {
			return typeError(value, t, path)
		}
		for _, f := range reflect.VisibleFields(t) {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			if value, found := fields[name]; found {
				errs = append(errs, checkSchema(value, f.Type, path.Child(name))...)
			}
		}
	case reflect.Slice:
		var items []json.RawMessage
		if json.Unmarshal(value, &items) != nil {
			return typeError(value, t, path)
		}
		for i, item := range items {
			errs = append(errs, checkSchema(item, t.Elem(), path.Index(i))...)
		}
	default:
		if json.Unmarshal(value, reflect.New(t).Interface()) != nil {
			return typeError(value, t, path)
		}
	}
	return errs
}

func typeError(value json.RawMessage, t reflect.Type, path *field.Path) []error {
	if path == nil {
		return []error{errors.New("the file must be a mapping with apiVersion and kind")}
	}
	name := path.String()[strings.LastIndex(path.String(), ".")+1:]
	const sizeLimit = "an unquoted number of bits: 256, 384 or 521 for ECDSA; 2048 to 8192 for RSA"
	byName := map[string]string{
		"keySize": "an unquoted number of bits: 256, 384 or 521 for ECDSA; 2048, 3072 or 4096 for RSA", "minSize": sizeLimit, "maxSize": sizeLimit,
		"dnsNames": `one quoted CEL expression, such as "[pod.serviceAccountName + '.' + pod.namespace + '.svc']"`,
	}
	byKind := map[reflect.Kind]string{
		reflect.Struct: "a mapping", reflect.Slice: "a list", reflect.String: "a string; quote it", reflect.Int: "a number",
		reflect.Bool: "true or false, without quotes",
	}
	return []error{field.TypeInvalid(path, value, "must be "+cmp.Or(byName[name], byKind[t.Kind()]))}
}
