// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"math"
	"net/url"
	"reflect"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/apiserver/quantities"
)

// optionsCodec decodes the query options of streams. The codec of k8s.io/apimachinery needs a conversion function for each type,
// reads any unknown text as true, and skips the defaults if the query is empty.
type optionsCodec struct {
	runtime.ParameterCodec
	scheme *runtime.Scheme
	// kinds maps the hub type of each stream's options to its kind.
	kinds map[reflect.Type]string
}

func (c optionsCodec) DecodeParameters(query url.Values, from schema.GroupVersion, into runtime.Object) error {
	kind, ok := c.kinds[reflect.TypeOf(into)]
	if !ok {
		return c.ParameterCodec.DecodeParameters(query, from, into)
	}
	versioned, err := c.scheme.New(from.WithKind(kind))
	if err != nil {
		return err
	}
	if reflect.TypeOf(versioned) == reflect.TypeOf(into) {
		versioned = into
	}
	for name, field := range queryFields(versioned) {
		if values := query[name]; len(values) > 0 {
			if err := setValues(field, values); err != nil {
				return fmt.Errorf("invalid query parameter %s: %w", name, err)
			}
		}
	}
	c.scheme.Default(versioned)
	if versioned == into {
		return nil
	}
	return c.scheme.Convert(versioned, into, nil)
}

// queryFields yields the fields of an options struct by JSON name. registry-gen has checked their types.
func queryFields(options runtime.Object) iter.Seq2[string, reflect.Value] {
	return func(yield func(string, reflect.Value) bool) {
		for field, value := range reflect.ValueOf(options).Elem().Fields() {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if name != "" && name != "-" && field.IsExported() && !yield(name, value) {
				return
			}
		}
	}
}

func setValues(field reflect.Value, values []string) error {
	if field.Kind() != reflect.Slice {
		if len(values) > 1 {
			return errors.New("it must not be repeated")
		}
		return setValue(field, values[0])
	}
	field.Set(reflect.MakeSlice(field.Type(), len(values), len(values)))
	for i, value := range values {
		if err := setValue(field.Index(i), value); err != nil {
			return err
		}
	}
	return nil
}

func setValue(field reflect.Value, text string) error {
	switch {
	case field.Kind() == reflect.Pointer:
		field.Set(reflect.New(field.Type().Elem()))
		return setValue(field.Elem(), text)
	case field.Kind() == reflect.String:
		field.SetString(text)
	case field.Kind() == reflect.Bool:
		value, err := strconv.ParseBool(text)
		if err != nil && text != "" {
			return fmt.Errorf("%q is not true or false", text)
		}
		field.SetBool(value || text == "") // as in kube-apiserver, ?follow means ?follow=true
	case field.CanInt():
		value, err := strconv.ParseInt(text, 10, field.Type().Bits())
		if err != nil {
			return fmt.Errorf("%q is not a %d-bit integer", text, field.Type().Bits())
		}
		field.SetInt(value)
	case field.CanUint():
		value, err := strconv.ParseUint(text, 10, field.Type().Bits())
		if err != nil {
			return fmt.Errorf("%q is not an unsigned %d-bit integer", text, field.Type().Bits())
		}
		field.SetUint(value)
	case field.CanFloat():
		value, err := strconv.ParseFloat(text, field.Type().Bits())
		if err != nil || math.IsNaN(value) || math.IsInf(value, 0) {
			return fmt.Errorf("%q is not a finite number", text)
		}
		field.SetFloat(value)
	case quantities.TooLong(text):
		return quantities.ErrTooLong
	default: // a time, a duration or a quantity
		quoted, _ := json.Marshal(text) // strings always encode
		return json.Unmarshal(quoted, field.Addr().Interface())
	}
	return nil
}

// openAPIType returns the type of one value of a query parameter.
func openAPIType(t reflect.Type) string {
	switch value := reflect.Zero(t); {
	case t.Kind() == reflect.Pointer, t.Kind() == reflect.Slice:
		return openAPIType(t.Elem())
	case t.Kind() == reflect.Bool:
		return "boolean"
	case value.CanInt(), value.CanUint():
		return "integer"
	case value.CanFloat():
		return "number"
	}
	return "string"
}
