// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"
)

func TestOnlyPassedTestsCount(t *testing.T) {
	report := []byte(`[{"SpecReports": [
		{"ContainerHierarchyTexts": ["Pods", ""], "LeafNodeText": "start", "State": "passed"},
		{"ContainerHierarchyTexts": ["Pods"], "LeafNodeText": "stop", "State": "failed", "Failure": {"Message": "stuck"}},
		{"ContainerHierarchyTexts": ["Pods"], "LeafNodeText": "move", "State": "skipped"}]}]`)
	if err := checkReport(report, []string{"Pods start"}); err != nil {
		t.Error(err)
	}
	for name, want := range map[string]string{"Pods stop": "stuck", "Pods move": "skipped", "Pods fly": "not found"} {
		if err := checkReport(report, []string{"Pods start", name}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got error %v, want %q", name, err, want)
		}
	}
}
