// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package builtin_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
)

func TestCheck(t *testing.T) {
	t.Parallel()
	list := func(count int, format string) string {
		var values []string
		for i := range count {
			values = append(values, fmt.Sprintf(format, i))
		}
		return "(" + strings.Join(values, ", ") + ")"
	}
	for name, test := range map[string]struct {
		selector string
		fails    bool
	}{
		"nothing":                                 {"", false},
		"many values":                             {"a in " + list(20_000, "v%d"), false},
		"too many invalid values":                 {"a in " + list(101, "-%d"), true},
		"invalid values at the limit":             {"a in " + list(100, "-%d"), false},
		"too many invalid values in a second set": {"a in (b),c notin " + list(101, "d/%d"), true},
		"the limit applies to each set":           {strings.TrimSuffix(strings.Repeat("a in "+list(60, "-%d")+",", 2), ","), false},
		"invalid values after a NUL byte":         {"a\x00 in " + list(101, "-%d"), false},
		"many keys":                               {strings.Trim(list(2000, "example.com/%d"), "()"), false},
		"a word that is too long":                 {"a=" + strings.Repeat("b", 401), true},
		"key of maximum length":                   {strings.Repeat("a", 253) + "/" + strings.Repeat("b", 63), false},
		"unclosed set":                            {"a in (" + strings.Repeat("-,", 2000), true},
		"stray parentheses":                       {"a)(b", false},
		"too many invalid values in a nested set": {"a in (b" + list(101, "-%d") + ")", true},
		"many empty values":                       {"a in (" + strings.Repeat(" ,", 2000) + ")", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			err := builtin.CheckLabelSelector(test.selector)
			if (err != nil) != test.fails {
				t.Errorf("error: %v", err)
			}
			if _, parsed := labels.Parse(test.selector); err != nil && parsed == nil {
				t.Error("Check rejected a selector that labels.Parse accepts")
			}
		})
	}
}

func FuzzCheck(f *testing.F) {
	f.Add("a in (-,--)", 600)
	f.Add("a,b!=c,(", 101)
	f.Fuzz(func(t *testing.T, selector string, times int) {
		if times < 0 || times > 200 || len(selector) > 20 {
			t.Skip()
		}
		selector = strings.ReplaceAll(selector, "-", strings.Repeat("-,", times)+"-")
		if _, err := labels.Parse(selector); err == nil && builtin.CheckLabelSelector(selector) != nil {
			t.Errorf("Check rejected %q, which labels.Parse accepts", selector)
		}
	})
}
