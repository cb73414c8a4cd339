// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/gengo/v2/codetags"
	"k8s.io/gengo/v2/types"
	openapi "k8s.io/kube-openapi/pkg/generators"
	"k8s.io/kube-openapi/pkg/validation/strfmt"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/crd"
)

// openAPIPrefix starts the rules that openapi-gen defines.
const openAPIPrefix = "k8s:validation:"

// errNoSchema is the result for a rule of validation-gen that a schema cannot express.
var errNoSchema = errors.New("is enforced only in types that registry-gen generates code for; check the rule in a strategy")

// addRules adds the rules in the tags of a site to its schema. A rule that cannot take effect is omitted, with a warning.
func (b *schemaBuilder) addRules(at site, s *crd.Schema) {
	if b.rules == noRules {
		return
	}
	if b.upstream(at.owner.Name.Package) {
		if b.upstreamRules {
			b.addUpstreamRules(at, s)
		}
		return
	}
	tags, known := b.tags(at), len(s.XValidations)
	// Other markers check the type, so +kubebuilder:validation:Type goes first.
	tags = slices.Concat(slices.DeleteFunc(slices.Clone(tags), func(t tag) bool { return !strings.HasSuffix(t.name(), ":Type") }), tags)
	for _, t := range tags {
		if b.rules == extraRules && b.markers.Name(t.text, at.place()) != "" && !strings.HasPrefix(t.text, "default=ref(") {
			continue
		}
		changed := s.DeepCopy()
		if err := b.addRule(at, t, changed); err == nil {
			*s = *changed
		} else {
			b.warn(t.pos, "+"+t.text, "%s", err)
		}
	}
	b.addOpenAPIRules(at, s)
	b.addListType(at, s)
	if b.rules != extraRules {
		b.dropInvalidCEL(at, s, known)
	}
}

// warn reports a rule that has no effect. Publishing the rules only repeats what enforcing them has found.
func (b *schemaBuilder) warn(pos token.Position, marker, format string, args ...any) {
	if b.rules != allRules {
		b.warnings.Add(pos, marker, format, args...)
	}
}

func (b *schemaBuilder) addRule(at site, t tag, s *crd.Schema) error {
	switch name := t.name(); {
	case name == "enum":
		return b.addEnum(at, s)
	case name == "default" && b.rules == extraRules:
		return b.addDefault(at, t, s)
	case name == "mapType" && b.rules == allRules && valuesOf(s) != nil:
		return b.markers.Apply(t.text, at.place(), s) // openapi-gen ignores it above a map type
	case strings.HasPrefix(name, "kubebuilder:validation:"):
		goType := s.Type
		if err := b.markers.Apply(t.text, at.place(), s); err != nil {
			return fmt.Errorf("has no effect: %w", err)
		}
		if goType != "" && s.Type != goType {
			return fmt.Errorf("has no effect: the Go type is encoded as %s", goType)
		}
		s.XEmbeddedResource = false // the linter reports it
		if err := checkFormat(s.Format); err != nil {
			return err
		}
		if _, err := regexp.Compile(s.Pattern); err != nil {
			return fmt.Errorf("has no effect: %w", err)
		}
	case validationTag("+"+t.text) != "":
		parsed, err := codetags.Parse(t.text)
		switch {
		case b.checked(at) && b.rules == uncheckedRules:
		case err != nil:
			return fmt.Errorf("has no effect: %w", err)
		case b.checked(at):
			_ = b.addValidationTag(at, parsed, s) // validation-gen enforces the rule, or reports the problem
		default:
			return b.addValidationTag(at, parsed, s)
		}
	}
	return nil
}

// checked reports whether code from validation-gen checks the +k8s: tags of a site.
func (b *schemaBuilder) checked(at site) bool {
	return b.validated && b.local[at.owner.Name.Package] != nil
}

// addValidationTag adds a tag of validation-gen to a schema.
func (b *schemaBuilder) addValidationTag(at site, t codetags.Tag, s *crd.Schema) error {
	name := strings.TrimPrefix(t.Name, "k8s:")
	limits := map[string]struct {
		of    string
		value **int64
	}{
		"minLength": {"string", &s.MinLength}, "maxLength": {"string", &s.MaxLength}, "minItems": {"array", &s.MinItems},
		"maxItems": {"array", &s.MaxItems}, "minProperties": {"object", &s.MinProperties}, "maxProperties": {"object", &s.MaxProperties},
	}
	number, err := strconv.ParseInt(t.Value, 0, 64)
	limit, isLimit := limits[name]
	switch inner := t.ValueTag; {
	case slices.Contains([]string{"optional", "opaqueType", "listType", "listMapKey"}, name):
	case isLimit && err == nil && s.Type == limit.of:
		*limit.value = &number
	case name == "minimum" && err == nil && s.Type == "integer":
		s.Minimum = new(float64(number))
	case name == "maximum" && err == nil && s.Type == "integer":
		s.Maximum = new(float64(number))
	case isLimit || name == "minimum" || name == "maximum":
		return errors.New("has no effect: the value or the field's type does not suit the tag")
	case name == "required":
		rejectEmpty(at.valueType(), s)
	case name == "enum":
		return b.addEnum(at, s)
	case name == "format" && s.Type == "string" && (t.Value == "k8s-short-name" || t.Value == "k8s-long-name"):
		s.Format = t.Value
	case name == "immutable" && !b.checked(at):
		s.XValidations = append(s.XValidations, apiextensionsv1.ValidationRule{Rule: "self == oldSelf", Message: "field is immutable"})
	case name == "beta" && inner != nil:
		return b.addValidationTag(at, *inner, s)
	case name == "eachVal" && inner != nil && itemsOf(s) != nil:
		return b.addValidationTag(at, *inner, itemsOf(s))
	case name == "eachVal" && inner != nil && valuesOf(s) != nil:
		return b.addValidationTag(at, *inner, valuesOf(s))
	case b.checked(at) && name != "alpha":
		s.Description = strings.TrimSpace(s.Description + " The server enforces " + t.String() + ".")
	default:
		return errNoSchema
	}
	return nil
}

// rejectEmpty adds the part of +k8s:required that a schema's "required" lacks.
func rejectEmpty(t *types.Type, s *crd.Schema) {
	switch one := new(int64(1)); {
	case t.Kind == types.Pointer:
	case s.Type == "string" && s.MinLength == nil && underlying(t) == types.String:
		s.MinLength = one
	case s.Type == "array" && s.MinItems == nil:
		s.MinItems = one
	case valuesOf(s) != nil && s.MinProperties == nil:
		s.MinProperties = one
	}
}

func (b *schemaBuilder) addEnum(at site, s *crd.Schema) error {
	values := sets.New[string]()
	for _, pkg := range b.context.Universe {
		for _, constant := range pkg.Constants {
			excluded := slices.ContainsFunc(constant.CommentLines, func(line string) bool { return strings.TrimSpace(line) == "+k8s:enumExclude" })
			if constant.Underlying == at.owner && !excluded {
				values.Insert(*constant.ConstValue)
			}
		}
	}
	if at.field >= 0 || at.owner.Underlying != types.String || len(values) == 0 {
		return errors.New("has no effect: it belongs above a string type that has constants")
	}
	s.Enum = nil
	for _, value := range sets.List(values) {
		s.Enum = append(s.Enum, apiextensionsv1.JSON{Raw: marshal(value)})
	}
	return nil
}

// addDefault adds a +default that controller-tools ignores: one above a type, or one that refers to a constant.
func (b *schemaBuilder) addDefault(at site, t tag, s *crd.Schema) error {
	value := strings.TrimPrefix(t.text, "default=")
	if reference, ok := strings.CutPrefix(value, "ref("); ok {
		name := types.ParseFullyQualifiedName(strings.TrimSuffix(reference, ")"))
		pkg := b.context.Universe[cmp.Or(name.Package, at.owner.Name.Package)]
		if pkg == nil || pkg.Constants[name.Name] == nil {
			return errors.New("has no effect: no package of the API types has this constant")
		}
		value = *pkg.Constants[name.Name].ConstValue
		if s.Type == "string" {
			value = string(marshal(value))
		}
	}
	if !json.Valid([]byte(value)) {
		return errors.New("has no effect: the value must be JSON")
	}
	s.Default = &apiextensionsv1.JSON{Raw: []byte(value)}
	return nil
}

// required reports whether a field belongs in its parent's list of required fields.
func (b *schemaBuilder) required(field site) bool {
	if b.rules == noRules || b.rules == extraRules || b.hasTag(field, "default", "kubebuilder:default") || b.hasTag(site{field.valueType(), -1}, "default") {
		return false
	}
	declarative := b.hasTag(field, "k8s:required") || slices.ContainsFunc(b.tags(field), func(t tag) bool {
		return t.name() == "k8s:beta" && strings.HasSuffix(t.text, "=+k8s:required")
	})
	// validation-gen cannot tell whether a struct was omitted.
	if declarative && b.rules == uncheckedRules && b.checked(field) && field.valueType().Kind != types.Struct {
		return false
	}
	return declarative || b.hasTag(field, "required", "kubebuilder:validation:Required")
}

func (b *schemaBuilder) addOpenAPIRules(at site, s *crd.Schema) {
	var lines []string
	var first tag
	for _, t := range slices.Backward(b.tags(at)) {
		if strings.HasPrefix(t.text, openAPIPrefix) {
			lines, first = slices.Insert(lines, 0, "+"+t.text), t
		}
	}
	if len(lines) == 0 {
		return
	}
	var rules crd.Schema
	parsed, err := openapi.ParseCommentTags(at.valueType(), lines, "+"+openAPIPrefix)
	if err == nil {
		err = json.Unmarshal(marshal(parsed), &rules)
	}
	if err != nil {
		b.warn(first.pos, "+"+first.text, "has no effect: %s", oneLine(err))
		return
	}
	if err := checkFormat(rules.Format); err != nil {
		b.warn(b.position(at.owner, at.field), at.String(), "%s", err)
		rules.Format = ""
	}
	mergeRules(s, rules)
}

func checkFormat(format string) error {
	if !slices.Contains([]string{"", "int32", "int64", "float", "double"}, format) && !strfmt.Default.ContainsName(format) {
		return fmt.Errorf("the format %q is unknown, and has no effect", format)
	}
	return nil
}

// mergeRules adds rules to s. Those for values that s does not describe are dropped.
func mergeRules(s *crd.Schema, rules crd.Schema) {
	for _, part := range rules.AllOf {
		mergeRules(s, part)
	}
	children(s, &rules, func(_ string, child, counterpart *crd.Schema) {
		if counterpart != nil {
			mergeRules(child, *counterpart)
		}
	})
	rules.AllOf, rules.Properties, rules.Items, rules.AdditionalProperties = nil, nil, nil, nil
	rules.XValidations, s.XValidations = slices.Concat(s.XValidations, rules.XValidations), nil
	if rules.Description != "" {
		rules.Description = strings.TrimSpace(s.Description + "\n\n" + rules.Description)
	}
	_ = json.Unmarshal(marshal(rules), s) // sets only the fields that rules has
}

func (b *schemaBuilder) addListType(at site, s *crd.Schema) {
	var listType *tag
	var keys []string
	for _, t := range b.tags(at) {
		_, value, _ := strings.Cut(t.text, "=")
		value, _, _ = strings.Cut(value, " ")
		value = strings.Trim(value, `"`)
		switch strings.TrimPrefix(t.name(), "k8s:") {
		case "listType":
			listType = &tag{pos: t.pos, text: value}
		case "listMapKey":
			if !slices.Contains(keys, value) {
				keys = append(keys, value)
			}
		}
	}
	if listType == nil || b.rules == extraRules {
		return
	}
	if err := checkListType(at.valueType(), listType.text, keys); err != nil {
		b.warn(listType.pos, "+listType="+listType.text, "is not enforced: %s", err)
		return
	}
	// Rules that compare an item with its previous value need the keys, even if other code checks that they are unique.
	checked := listType.text == "atomic" || at == b.skip || (b.checked(at) && b.hasTag(at, "k8s:listType"))
	if (b.rules == uncheckedRules && checked && !strings.Contains(string(marshal(s)), "oldSelf")) || s.Type != "array" {
		return
	}
	s.XListType, s.XListMapKeys = &listType.text, nil
	if listType.text == "map" {
		s.XListMapKeys = keys
	}
}

func checkListType(t *types.Type, listType string, keys []string) error {
	list := underlying(dereference(t))
	if list.Kind != types.Slice {
		return errors.New("it applies only to lists")
	}
	scalar := func(t *types.Type) bool {
		return t != nil && (underlying(dereference(t)).Kind == types.Builtin || definesSchema(dereference(t)))
	}
	switch listType {
	case "atomic":
	case "set":
		if !scalar(list.Elem) {
			return errors.New("the items of a set must be strings, numbers or booleans; use +listType=map")
		}
	case "map":
		if len(keys) == 0 || slices.ContainsFunc(keys, func(key string) bool { return !scalar(fieldType(list.Elem, key)) }) {
			return errors.New("it requires +listMapKey with a field that is a string, number or boolean")
		}
	default:
		return errors.New("supported values: atomic, set, map")
	}
	return nil
}

// dropInvalidCEL removes the CEL rules from the given index on that the server could not evaluate. Only a complete schema can show
// that, so a shallow one relies on an earlier result.
func (b *schemaBuilder) dropInvalidCEL(at site, s *crd.Schema, from int) {
	kept := slices.Clone(s.XValidations[:from])
	for _, rule := range s.XValidations[from:] {
		key := celRule{at, rule.Rule}
		if !b.shallow {
			usesOldSelf, err := crd.CompileRule(*s, rule, len(b.parents) == 0)
			if err == nil && usesOldSelf && b.unkeyed > 0 {
				err = errors.New("a value has no previous state inside a list that lacks +listType=map")
			}
			b.invalidCEL[key] = err != nil
			if err != nil {
				b.warn(b.position(at.owner, at.field), at.String(), "the rule %q has no effect: %s", rule.Rule, oneLine(err))
			}
		}
		if !b.invalidCEL[key] {
			kept = append(kept, rule)
		}
	}
	s.XValidations = kept
	if len(kept) == 0 {
		s.XValidations = nil
	}
}

type celRule struct {
	at   site
	rule string
}

// marshal encodes a value that is known to have a JSON form.
func marshal[T any](value T) []byte {
	text, _ := json.Marshal(value)
	return text
}

func oneLine(err error) string { return strings.Join(strings.Fields(err.Error()), " ") }
