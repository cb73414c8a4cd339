// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// hashedJSON returns the JSON that the hashes in stored records cover. It has the escape \ufffd for each byte of invalid UTF-8,
// which a protobuf client can store. json.Marshal writes that character unescaped.
func hashedJSON[T any](value T) (string, error) {
	encoded, err := json.Marshal(value)
	if text := string(encoded); !strings.Contains(text, "\ufffd") {
		return text, err
	}
	marshalers := jsonv2.JoinMarshalers(jsonv2.MarshalToFunc(marshalStringMap), jsonv2.MarshalToFunc(marshalString))
	encoded, err = jsonv2.Marshal(value, json.DefaultOptionsV1(), jsonv2.WithMarshalers(marshalers))
	return string(encoded), err
}

// marshalString takes a pointer to any value, because a marshaler for string would miss the named string types.
func marshalString(encoder *jsontext.Encoder, pointer any) error {
	value := reflect.ValueOf(pointer).Elem()
	if value.Kind() != reflect.String {
		return errors.ErrUnsupported // selects the default encoding
	}
	return encoder.WriteValue(appendQuoted(nil, value.String()))
}

// marshalStringMap is needed because the default encoding of a map unescapes its keys to sort them.
func marshalStringMap(encoder *jsontext.Encoder, entries map[string]string) error {
	if len(entries) == 0 {
		return errors.ErrUnsupported
	}
	object := []byte("{")
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		object = append(appendQuoted(object, key), ':')
		object = append(appendQuoted(object, entries[key]), ',')
	}
	object[len(object)-1] = '}'
	return encoder.WriteValue(object)
}

func appendQuoted(out []byte, text string) []byte {
	out = append(out, '"')
	for i, r := range text {
		if !strings.HasPrefix(text[i:], string(r)) {
			out = append(out, `\ufffd`...)
			continue
		}
		quoted, _ := json.Marshal(string(r)) // a string always encodes
		out = append(out, quoted[1:len(quoted)-1]...)
	}
	return append(out, '"')
}
