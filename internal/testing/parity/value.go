// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Kind is the JSON type of a Value.
type Kind int

// The kinds of values.
const (
	Scalar Kind = iota
	Object
	List
)

// Value is a JSON value that preserves field order and duplicate fields, because both are compared.
type Value struct {
	Kind    Kind
	Members []Member // set for an Object
	Items   []*Value // set for a List
	Text    string   // the JSON encoding of a Scalar
}

// Member is a field of an object.
type Member struct {
	Key   string
	Value *Value
}

// Text returns a JSON string value.
func Text(s string) *Value {
	if needsNoEscapes(s) {
		return &Value{Text: `"` + s + `"`}
	}
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(s)
	return &Value{Text: strings.TrimSuffix(out.String(), "\n")}
}

// String returns the decoded string, and false if v is not a string.
func (v *Value) String() (string, bool) {
	if v == nil || v.Kind != Scalar || !strings.HasPrefix(v.Text, `"`) {
		return "", false
	}
	if s, closed := strings.CutSuffix(v.Text[1:], `"`); closed && needsNoEscapes(s) {
		return s, true
	}
	var s string
	err := json.Unmarshal([]byte(v.Text), &s)
	return s, err == nil
}

// needsNoEscapes lets most strings bypass encoding/json. Each normalization decodes and encodes all of them.
func needsNoEscapes(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' || r == '"' || r == '\\' })
}

// plain returns a string without its quotes, and any other value as JSON.
func (v *Value) plain() string {
	if s, ok := v.String(); ok {
		return s
	}
	return string(v.JSON())
}

// Field returns the value of an object's field, or nil if there is no such field.
func (v *Value) Field(key string) *Value {
	if v == nil || v.Kind != Object {
		return nil
	}
	for _, m := range v.Members {
		if m.Key == key {
			return m.Value
		}
	}
	return nil
}

// At returns the value at a path of nested keys, or nil.
func (v *Value) At(keys ...string) *Value {
	for _, key := range keys {
		v = v.Field(key)
	}
	return v
}

// Copy returns a deep copy.
func (v *Value) Copy() *Value {
	if v == nil {
		return nil
	}
	out := &Value{Kind: v.Kind, Text: v.Text}
	for _, m := range v.Members {
		out.Members = append(out.Members, Member{m.Key, m.Value.Copy()})
	}
	for _, item := range v.Items {
		out.Items = append(out.Items, item.Copy())
	}
	return out
}

// ParseJSON parses a sequence of JSON values. Numbers keep their original formatting.
func ParseJSON(data []byte) ([]*Value, error) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	var out []*Value
	for {
		v, err := readValue(decoder)
		if errors.Is(err, io.EOF) {
			return out, nil
		}
		if err != nil {
			return out, err
		}
		out = append(out, v)
	}
}

func readValue(decoder *json.Decoder) (*Value, error) {
	token, err := decoder.Token()
	if err != nil {
		return nil, err
	}
	return readAfter(decoder, token)
}

func readAfter(decoder *json.Decoder, token json.Token) (*Value, error) {
	switch t := token.(type) {
	case json.Delim:
		if t == '[' {
			return readList(decoder)
		}
		return readObject(decoder)
	case string:
		return Text(t), nil
	case json.Number:
		return &Value{Text: t.String()}, nil
	case bool:
		return &Value{Text: strconv.FormatBool(t)}, nil
	default:
		return &Value{Text: "null"}, nil
	}
}

func readList(decoder *json.Decoder) (*Value, error) {
	out := &Value{Kind: List}
	for decoder.More() {
		item, err := readValue(decoder)
		if err != nil {
			return nil, unexpectedEnd(err)
		}
		out.Items = append(out.Items, item)
	}
	_, err := decoder.Token()
	return out, unexpectedEnd(err)
}

func readObject(decoder *json.Decoder) (*Value, error) {
	out := &Value{Kind: Object}
	for decoder.More() {
		token, err := decoder.Token()
		if err != nil {
			return nil, unexpectedEnd(err)
		}
		key, ok := token.(string)
		if !ok {
			return nil, fmt.Errorf("the key %v is not a string", token)
		}
		value, err := readValue(decoder)
		if err != nil {
			return nil, unexpectedEnd(err)
		}
		out.Members = append(out.Members, Member{key, value})
	}
	_, err := decoder.Token()
	return out, unexpectedEnd(err)
}

// unexpectedEnd converts io.EOF to io.ErrUnexpectedEOF, so that callers do not mistake a truncated value for the end of input.
func unexpectedEnd(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

func fromYAML(node *yaml.Node) (*Value, error) {
	switch node.Kind {
	case yaml.DocumentNode:
		return fromYAML(node.Content[0])
	case yaml.AliasNode:
		return fromYAML(node.Alias)
	case yaml.SequenceNode:
		out := &Value{Kind: List}
		for _, child := range node.Content {
			item, err := fromYAML(child)
			if err != nil {
				return nil, err
			}
			out.Items = append(out.Items, item)
		}
		return out, nil
	case yaml.MappingNode:
		out := &Value{Kind: Object}
		for i := 0; i < len(node.Content); i += 2 {
			value, err := fromYAML(node.Content[i+1])
			if err != nil {
				return nil, err
			}
			out.Members = append(out.Members, Member{node.Content[i].Value, value})
		}
		return out, nil
	default:
		return fromYAMLScalar(node)
	}
}

func fromYAMLScalar(node *yaml.Node) (*Value, error) {
	switch node.ShortTag() {
	case "!!null":
		return &Value{Text: "null"}, nil
	case "!!bool":
		var b bool
		err := node.Decode(&b)
		return &Value{Text: strconv.FormatBool(b)}, err
	case "!!int":
		if json.Valid([]byte(node.Value)) {
			return &Value{Text: node.Value}, nil
		}
		var i int64
		if err := node.Decode(&i); err != nil {
			return nil, fmt.Errorf("line %d: %w", node.Line, err)
		}
		return &Value{Text: strconv.FormatInt(i, 10)}, nil
	case "!!float":
		if json.Valid([]byte(node.Value)) {
			return &Value{Text: node.Value}, nil
		}
		var f float64
		if err := node.Decode(&f); err != nil || math.IsInf(f, 0) || math.IsNaN(f) {
			return nil, fmt.Errorf("line %d: %s has no JSON form", node.Line, node.Value)
		}
		return &Value{Text: strconv.FormatFloat(f, 'g', -1, 64)}, nil
	default:
		return Text(node.Value), nil
	}
}

// JSON returns v without white space.
func (v *Value) JSON() []byte { return v.appendJSON(nil) }

func (v *Value) appendJSON(out []byte) []byte {
	switch v.Kind {
	case Object:
		out = append(out, '{')
		for i, m := range v.Members {
			if i > 0 {
				out = append(out, ',')
			}
			out = append(out, Text(m.Key).Text...)
			out = append(out, ':')
			out = m.Value.appendJSON(out)
		}
		return append(out, '}')
	case List:
		out = append(out, '[')
		for i, item := range v.Items {
			if i > 0 {
				out = append(out, ',')
			}
			out = item.appendJSON(out)
		}
		return append(out, ']')
	default:
		return append(out, v.Text...)
	}
}

// lineWidth is the maximum length of a value that Format writes on one line.
const lineWidth = 120

// Format returns v as indented JSON, with short values on one line.
func (v *Value) Format() string {
	var out strings.Builder
	v.format(&out, "")
	return out.String()
}

func (v *Value) format(out *strings.Builder, indent string) {
	short := v.JSON()
	if v.Kind == Scalar || len(indent)+len(short) <= lineWidth {
		out.Write(short)
		return
	}
	inner := indent + " "
	open, shut, n := "[", "]", len(v.Items)
	if v.Kind == Object {
		open, shut, n = "{", "}", len(v.Members)
	}
	out.WriteString(open)
	for i := range n {
		if i > 0 {
			out.WriteString(",")
		}
		out.WriteString("\n" + inner)
		if v.Kind == Object {
			out.WriteString(Text(v.Members[i].Key).Text + ": ")
			v.Members[i].Value.format(out, inner)
			continue
		}
		v.Items[i].format(out, inner)
	}
	out.WriteString("\n" + indent + shut)
}

func pointerKeys(pointer string) ([]string, error) {
	if pointer == "" {
		return nil, nil
	}
	if !strings.HasPrefix(pointer, "/") {
		return nil, fmt.Errorf("the pointer %q does not begin with /", pointer)
	}
	keys := strings.Split(pointer[1:], "/")
	for i, key := range keys {
		keys[i] = strings.NewReplacer("~1", "/", "~0", "~").Replace(key)
	}
	return keys, nil
}

func escapeKey(key string) string {
	return strings.ReplaceAll(strings.ReplaceAll(key, "~", "~0"), "/", "~1")
}

// Get returns the value at a JSON pointer, or nil if there is none.
func (v *Value) Get(pointer string) (*Value, error) {
	keys, err := pointerKeys(pointer)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		if v == nil {
			return nil, nil
		}
		if v.Kind == List {
			index, err := strconv.Atoi(key)
			if err != nil || index < 0 || index >= len(v.Items) {
				return nil, nil
			}
			v = v.Items[index]
			continue
		}
		v = v.Field(key)
	}
	return v, nil
}

// Set writes a value at a JSON pointer, creating missing parents.
func (v *Value) Set(pointer string, value *Value) error {
	keys, err := pointerKeys(pointer)
	if err != nil {
		return err
	}
	if len(keys) == 0 {
		*v = *value
		return nil
	}
	return v.set(pointer, keys, value)
}

func (v *Value) set(pointer string, keys []string, value *Value) error {
	key, last := keys[0], len(keys) == 1
	child := value
	switch v.Kind {
	case List:
		index, err := strconv.Atoi(key)
		if key == "-" || (err == nil && index == len(v.Items)) {
			if !last {
				child = &Value{Kind: Object}
			}
			v.Items = append(v.Items, child)
		} else if err != nil || index < 0 || index > len(v.Items) {
			return fmt.Errorf("%s: there is no item %s in a list of %d", pointer, key, len(v.Items))
		} else if last {
			v.Items[index] = child
		} else {
			child = v.Items[index]
		}
	case Object:
		at := slices.IndexFunc(v.Members, func(m Member) bool { return m.Key == key })
		switch {
		case at < 0:
			if !last {
				child = emptyFor(keys[1])
			}
			v.Members = append(v.Members, Member{key, child})
		case last:
			v.Members[at].Value = child
		default:
			child = v.Members[at].Value
		}
	default:
		if v.Text != "null" {
			return fmt.Errorf("%s: %s is not a map or a list", pointer, v.Text)
		}
		*v = Value{Kind: Object}
		return v.set(pointer, keys, value)
	}
	if last {
		return nil
	}
	return child.set(pointer, keys[1:], value)
}

func emptyFor(key string) *Value {
	if key == "-" || key == "0" {
		return &Value{Kind: List}
	}
	return &Value{Kind: Object}
}

// Remove deletes the value at a JSON pointer. It fails if there is none.
func (v *Value) Remove(pointer string) error {
	keys, err := pointerKeys(pointer)
	if err != nil {
		return err
	}
	if len(keys) == 0 {
		return errors.New("the whole value can't be removed")
	}
	last := keys[len(keys)-1]
	parent, err := v.Get(strings.TrimSuffix(pointer, pointer[strings.LastIndex(pointer, "/"):]))
	if err != nil {
		return err
	}
	missing := fmt.Errorf("cannot remove %s: not found", pointer)
	switch {
	case parent == nil:
		return missing
	case parent.Kind == List:
		index, err := strconv.Atoi(last)
		if err != nil || index < 0 || index >= len(parent.Items) {
			return missing
		}
		parent.Items = slices.Delete(parent.Items, index, index+1)
		return nil
	default:
		before := len(parent.Members)
		parent.Members = slices.DeleteFunc(parent.Members, func(m Member) bool { return m.Key == last })
		if len(parent.Members) == before {
			return missing
		}
		return nil
	}
}
