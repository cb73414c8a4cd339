// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"encoding/json"
	"iter"
	"maps"
	"slices"

	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// The search for a misfit decodes at most about misfitBudget bytes, and counts misfitOverhead more for each attempt.
const (
	misfitBudget   = 4 << 20
	misfitOverhead = 256
)

// locateMisfit returns the error for a top-level field that failed to decode with err. The error of an UnmarshalJSON method has no
// path, so it looks for the innermost value that also fails on its own.
func (t goTypes) locateMisfit(version, name string, value json.RawMessage, err error) *field.Error {
	budget := misfitBudget
	decode := func(f fragment, value string) error {
		text := f.prefix + value + f.suffix
		budget -= len(text) + misfitOverhead
		return utiljson.Unmarshal([]byte(text), t.newObject(version))
	}
	misfit := fragment{}.member(name, value)
	for found := true; found; {
		found = false
		empty, parts := misfit.split()
		if parts == nil || decode(misfit, empty) != nil {
			break // the value is wrong whatever it contains
		}
		for part := range parts {
			if budget < 0 {
				break
			}
			if partErr := decode(part, string(part.value)); partErr != nil {
				misfit, err, found = part, partErr, true
				break
			}
		}
	}
	return field.Invalid(misfit.path, field.OmitValueType{}, "does not fit the server's Go type: "+err.Error())
}

// fragment is a value of a body. With its prefix and suffix, it forms a body that has nothing else.
type fragment struct {
	path           *field.Path
	prefix, suffix string
	value          json.RawMessage
}

func (f fragment) member(name string, value json.RawMessage) fragment {
	key, _ := json.Marshal(name) // a string always encodes
	return fragment{f.path.Child(name), f.prefix + "{" + string(key) + ":", "}" + f.suffix, value}
}

// split returns the empty form and the parts of an object or a list, and nil for any other value.
func (f fragment) split() (string, iter.Seq[fragment]) {
	var members map[string]json.RawMessage
	if json.Unmarshal(f.value, &members) == nil {
		return "{}", func(yield func(fragment) bool) {
			for _, name := range slices.Sorted(maps.Keys(members)) {
				if !yield(f.member(name, members[name])) {
					return
				}
			}
		}
	}
	var items []json.RawMessage
	if json.Unmarshal(f.value, &items) != nil {
		return "", nil
	}
	return "[]", func(yield func(fragment) bool) {
		for i, item := range items {
			if !yield(fragment{f.path.Index(i), f.prefix + "[", "]" + f.suffix, item}) {
				return
			}
		}
	}
}
