// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	cliflag "k8s.io/component-base/cli/flag"
)

type parsed struct {
	Name   string
	Number int
	Names  []string
	On     bool
	Level  int
}

func testFlagSets(values *parsed) cliflag.NamedFlagSets {
	var sets cliflag.NamedFlagSets
	first := sets.FlagSet("first")
	first.StringVar(&values.Name, "name", "", "a name")
	first.IntVar(&values.Number, "number", 0, "a number")
	first.StringSliceVar(&values.Names, "names", nil, "names")
	second := sets.FlagSet("second")
	second.BoolVar(&values.On, "on", false, "on or off")
	second.IntVarP(&values.Level, "level", "v", 0, "a level")
	return sets
}

func TestParse(t *testing.T) {
	t.Parallel()
	const badNumber = `invalid argument "x" for "--number" flag: must be an integer`
	for line, test := range map[string]struct {
		err string
		// standIn has the values that parseStandInFlags sets, even on error.
		standIn parsed
	}{
		"--name=a --number 7 --names=a,b --names=c --on -v 4": {"", parsed{Name: "a", Number: 7, Names: []string{"a", "b", "c"}, On: true, Level: 4}},

		"now --on then":             {`unexpected arguments: ["now" "then"]`, parsed{On: true}},
		"--names=a --odd 1 --on -x": {"unknown flag: --odd", parsed{Names: []string{"a"}, On: true}},
		"--numbr=1 --on":            {"unknown flag: --numbr; did you mean --number?", parsed{On: true}},
		"-name=a --on":              {"unknown shorthand flag: 'n' in -name=a; did you mean --name?", parsed{On: true}},
		"--number=x --on":           {badNumber, parsed{On: true}},
		"--on --name":               {"flag needs an argument: --name", parsed{On: true}},
	} {
		var got parsed
		for _, err := range []error{parseFlags(testFlagSets(&parsed{}), strings.Fields(line)), parseStandInFlags(testFlagSets(&got), strings.Fields(line))} {
			if (err == nil) != (test.err == "") || (err != nil && err.Error() != test.err) {
				t.Errorf("%s: got error %v, want %q", line, err, test.err)
			}
		}
		if diff := cmp.Diff(test.standIn, got); diff != "" {
			t.Errorf("%s: values (-want +got):\n%s", line, diff)
		}
	}
}
