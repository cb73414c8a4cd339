// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/gengo/v2/types"
)

// checkListKeys reports invalid list tags. Such tags would make server startup or every server-side apply fail.
func checkListKeys(member types.Member) error {
	keys := slices.Concat(tagValues(member.CommentLines, "listMapKey"), tagValues(member.CommentLines, "k8s:listMapKey"))
	list := underlying(member.Type)
	if list.Kind != types.Slice {
		return nil
	}
	for _, listType := range tagValues(member.CommentLines, "listType") {
		switch {
		case !slices.Contains([]string{"atomic", "set", "map"}, listType):
			return fmt.Errorf("unknown +listType %q; supported values: atomic, set, map", listType)
		case listType == "map" && len(tagValues(member.CommentLines, "listMapKey")) == 0:
			return errors.New("+listType=map requires +listMapKey")
		}
	}
	for _, key := range keys {
		if fieldType(list.Elem, key) == nil {
			return fmt.Errorf("the list key %q is not a field of %s", key, list.Elem.Name.Name)
		}
	}
	return nil
}

// checkDefault reports a +default tag whose value cannot be decoded. The generated code would panic on it during a request.
func checkDefault(t *types.Type, comments []string) error {
	for _, line := range comments {
		text, ok := strings.CutPrefix(strings.TrimSpace(line), "+default=")
		if !ok || strings.HasPrefix(text, "ref(") {
			continue
		}
		var value any
		if json.NewDecoder(strings.NewReader(text)).Decode(&value) != nil {
			return fmt.Errorf("+default=%s is not valid JSON; strings need double quotes", text)
		}
		if !matchesType(value, t) {
			return fmt.Errorf("+default=%s does not match the type %s", text, dereference(t).Name.Name)
		}
	}
	return nil
}

func matchesType(value any, t *types.Type) bool {
	if definesSchema(dereference(t)) {
		return decodesAs(value, dereference(t))
	}
	t = underlying(dereference(t))
	switch v := value.(type) {
	case string:
		return t == types.String || t.Elem == types.Byte
	case bool:
		return t == types.Bool
	case float64:
		return t.Kind == types.Builtin && t != types.String && t != types.Bool && (v == math.Trunc(v) || strings.HasPrefix(t.Name.Name, "float"))
	case []any:
		return t.Kind == types.Slice && !slices.ContainsFunc(v, func(item any) bool { return !matchesType(item, t.Elem) })
	case map[string]any:
		if t.Methods["UnmarshalJSON"] != nil {
			return true
		}
		for name, item := range v {
			itemType := t.Elem
			if t.Kind == types.Struct {
				itemType = fieldType(t, name)
			}
			if itemType == nil || !matchesType(item, itemType) {
				return false
			}
		}
		return t.Kind == types.Struct || t.Kind == types.Map
	}
	return true
}

// decodesAs reports whether value is valid for t, a type with custom JSON decoding such as Quantity. It returns true if t is not
// one of the types listed below.
func decodesAs(value any, t *types.Type) bool {
	target, known := map[string]json.Unmarshaler{
		"k8s.io/apimachinery/pkg/api/resource.Quantity":   &resource.Quantity{},
		"k8s.io/apimachinery/pkg/apis/meta/v1.Duration":   &metav1.Duration{},
		"k8s.io/apimachinery/pkg/apis/meta/v1.MicroTime":  &metav1.MicroTime{},
		"k8s.io/apimachinery/pkg/apis/meta/v1.Time":       &metav1.Time{},
		"k8s.io/apimachinery/pkg/util/intstr.IntOrString": &intstr.IntOrString{},
	}[t.Name.String()]
	if !known || value == nil {
		return true
	}
	text, err := json.Marshal(value)
	return err == nil && target.UnmarshalJSON(text) == nil
}

// findField returns the field of a struct that has the given JSON name. It may be in an inlined struct.
func findField(t *types.Type, name string) (site, bool) {
	t = dereference(t)
	for i, member := range t.Members {
		if jsonName(member) == name {
			return site{t, i}, true
		}
		if member.Embedded && jsonName(member) == "" {
			if inlined, ok := findField(member.Type, name); ok {
				return inlined, true
			}
		}
	}
	return site{}, false
}

func fieldType(t *types.Type, name string) *types.Type {
	if field, ok := findField(t, name); ok {
		return field.valueType()
	}
	return nil
}
