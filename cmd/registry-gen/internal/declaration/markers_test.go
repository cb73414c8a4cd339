// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package declaration_test

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/problem"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// read parses a valid declaration with additional markers, which are separated by "|".
func read(t *testing.T, onPackage, onType string) (*declaration.Group, error) {
	t.Helper()
	markers := func(list string) string {
		return strings.ReplaceAll(strings.TrimSuffix(list, "|"), "|", "\n// +pinnace:") + "\n"
	}
	text := markers("|group=toys.example.com|version=v1|"+onPackage) + "package toys\nimport \"example.com/v1\"" +
		markers("|resource=robots|scope=Cluster|"+onType) + "type Robot = v1.Robot\n"
	pkg, err := source.NewTree(fstest.MapFS{"toys/toys.go": {Data: []byte(text)}}, "example.com").Package("toys")
	require.NoError(t, err)
	var problems problem.List
	group := declaration.Read(pkg, &problems)
	return group, problems.Err()
}

func TestVersions(t *testing.T) {
	const spokes = "storageVersion=v1|spokeVersion=v2beta1,served=false|spokeVersion=v10|"
	for markers, want := range map[string][]declaration.Version{
		spokes:                                  {{Name: "v10"}, {Name: "v1"}, {Name: "v2beta1", Unserved: true}},
		spokes + "versionPriority=v1":           {{Name: "v1"}, {Name: "v10"}, {Name: "v2beta1", Unserved: true}},
		`deprecatedVersion=v1,warning="a, b=c"`: {{Name: "v1", Deprecated: true, Warning: "a, b=c"}},
	} {
		group, err := read(t, markers, "")
		require.NoError(t, err)
		if diff := cmp.Diff(want, group.Versions, cmpopts.IgnoreFields(declaration.Version{}, "Marker")); diff != "" {
			t.Errorf("%s (-want +got):\n%s", markers, diff)
		}
	}
}

func TestInvalidMarkers(t *testing.T) {
	for _, c := range []struct{ onPackage, onType, want string }{
		{"spokeVersion=v2", "", "storageVersion: is missing"},
		{"spokeVersion=v1", "", `"v1" is duplicated`},
		{"spokeVersion=two", "", "not a valid version"},
		{"spokeVersion=v2,served=no", "", `unknown value of served "no"`},
		{"storageVersion=v2", "", `unknown version "v2"`},
		{"deprecatedVersion=v2", "", `unknown version "v2"`},
		{"versionPriority=v1,v1", "", `"v1" is duplicated`},
		{"", "status|subresource=status", `"status" is duplicated`},
		{"", "subresource=status|status", `"status" is duplicated`},
		{"", "scale=spec.replicas", "requires the option status=PATH"},
		{"", "scale=.spec.replicas,status=status.replicas", "not a valid field path"},
		{"", "scale=spec.a,status=status.a,v2=spec.b", `unknown option "v2"`},
		{"", "listOptions=Window", "requires +pinnace:computed"},
		{"", "stream=proxy,options=O,methods=OPTIONS", `unknown method "OPTIONS"`},
		{"", "stream=proxy,options=O,methods=GET;GET", `"GET" is duplicated`},
		{"", "stream=proxy,options=O,subpath=", "subpath requires"},
		{"", "transient=", "requires a value"},
		{"", "transient=10", "not a valid TTL"},
		{"", "transient=0s", "not a valid TTL"},
		{"", "transient=1500ms", "not a valid TTL"},
		{"", "transient=2000000h", "not a valid TTL"},
		{"", "printColumn=Size", "requires a name and the option path=PATH"},
		{"", "printColumn=AGE,path=spec.age", "already has a column"},
		{"", "printColumn=A,path=spec.list[0].a", "not a valid field path"},
		{"", "printColumn=A,path=spec.a,priority=-1", "priority must be"},
		{"", "printColumn=A,path=spec.a|columns", "cannot be combined"},
	} {
		if _, err := read(t, c.onPackage, c.onType); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s%s: got %v, want %q", c.onPackage, c.onType, err, c.want)
		}
	}
}

func TestReferenceHasEveryMarker(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/reference/markers.md")
	require.NoError(t, err)
	for _, d := range declaration.Grammar() {
		if !strings.Contains(string(page), "| `"+strings.ReplaceAll(d.Form, "|", `\|`)+"` |") {
			t.Errorf("docs/reference/markers.md has no row for %s", d.Form)
		}
	}
}
