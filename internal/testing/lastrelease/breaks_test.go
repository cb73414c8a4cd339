// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lastrelease

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestCompare(t *testing.T) {
	t.Parallel()
	const (
		page   = "# Upgrading\n\n## Upgrade from v1.1.0\n\nPass --yes\ninstead.\n\n## Upgrade from v1.0.0\n\nAn older step.\n"
		listed = "[{breaks: [pinnace backup --force], step: Pass --yes instead}]"
	)
	force := Breaks{"pinnace backup --force": "README.md"}
	for name, test := range map[string]struct {
		list  string
		found Breaks
		want  string
	}{
		"no break":               {"# comment", nil, ""},
		"listed":                 {listed, force, ""},
		"listed in another area": {"[{breaks: ['go undefined: app.Run'], step: Pass --yes}]", nil, ""},
		"not listed":             {"", force, `"pinnace backup --force" breaks README.md of v1.1.0`},
		"another one listed":     {listed, Breaks{"pinnace backup --force": "", "pinnace backup": ""}, `"pinnace backup" breaks`},
		"repaired":               {listed, nil, `"pinnace backup --force" breaks nothing`},
		"no step":                {"[{breaks: [pinnace backup --force]}]", force, "is not in the section"},
		"undocumented step":      {"[{breaks: [pinnace backup --force], step: Pass --no}]", force, "is not in the section"},
		"step of another release": {
			"[{breaks: [pinnace backup --force], step: An older step}]", force, `is not in the section "Upgrade from v1.1.0"`,
		},
		"unknown area":  {"[{breaks: [pinace backup], step: Pass --yes}]", nil, `"pinace backup" starts with none of`},
		"unknown field": {"[{break: [pinnace backup], step: Pass --yes}]", nil, `unknown field "break"`},
	} {
		checkout := fstest.MapFS{breaksFile: {Data: []byte(test.list)}, upgradingPage: {Data: []byte(page)}}
		err := compare(checkout, "v1.1.0", Pinnace, test.found)
		if (err == nil) != (test.want == "") || (err != nil && !strings.Contains(err.Error(), test.want)) {
			t.Errorf("%s: got the error %v, want %q", name, err, test.want)
		}
	}
}
