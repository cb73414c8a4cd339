// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// spec is the part of a test's entry in Ginkgo's JSON report that identifies it and gives its result.
type spec struct {
	ContainerHierarchyTexts []string
	LeafNodeText            string
	State                   string
	Failure                 struct{ Message string }
}

func (s spec) name() string {
	texts := append(slices.Clone(s.ContainerHierarchyTexts), s.LeafNodeText)
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), " ")
}

// checkReport returns an error for each of the named tests that did not pass. Ginkgo's exit code is not enough: it is 0 if a
// test skips itself, or no longer has that name.
func checkReport(report []byte, names []string) error {
	var suites []struct{ SpecReports []spec }
	if err := json.Unmarshal(report, &suites); err != nil {
		return fmt.Errorf("reading the report: %w", err)
	}
	results := map[string]spec{}
	for _, suite := range suites {
		for _, result := range suite.SpecReports {
			results[result.name()] = result
		}
	}
	var errs []error
	for _, name := range names {
		if result := results[name]; result.State != "passed" {
			reason, _, _ := strings.Cut(result.Failure.Message, "\n")
			errs = append(errs, fmt.Errorf("  %s: %s\n    %s", cmp.Or(result.State, "not found"), name, reason))
		}
	}
	return errors.Join(errs...)
}
